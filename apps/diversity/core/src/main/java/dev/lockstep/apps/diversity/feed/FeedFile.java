package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.InvalidValue;
import dev.lockstep.apps.diversity.pool.Value;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the records of one file, and keeps what tells whether the file is complete and current. */
@NullMarked
final class FeedFile implements JsonRecords.Handler {
  /** A part of the answer to one NVD query: the records from {@code start} up to {@code end}. */
  record NvdPage(Path file, int start, long end, int total, LocalDate made, boolean isArchive) {}

  private static final int MAX_PAGES = 10_000;

  final Path path;
  final List<NvdPage> pages = new ArrayList<>();
  final Set<String> ecosystems = new HashSet<>();

  /** For each ecosystem of the pool, the newest change in any release of its distribution. */
  final Map<String, LocalDate> osvModified = new HashMap<>();

  @Nullable LocalDate kevReleased;

  private final Catalog catalog;
  private final OsvRecords osv;
  private final NvdRecords nvd;
  private final OddRecords odd;
  private final LocalDate today;
  private final Consumer<Path> progress;
  private boolean hasRecords;
  private LocalDate newestCve = LocalDate.MIN;

  FeedFile(
      Path path,
      Catalog catalog,
      OsvRecords osv,
      OddRecords odd,
      LocalDate today,
      Consumer<Path> progress) {
    this.progress = progress;
    this.path = path;
    this.catalog = catalog;
    this.osv = osv;
    this.odd = odd;
    this.today = today;
    nvd = new NvdRecords(catalog, odd, today);
  }

  @Override
  public void begin(Supplier<String> place) {
    odd.locateWith(place);
  }

  @Override
  public boolean needsVersion(String version) {
    return catalog.packageVersions().contains(version);
  }

  @Override
  public void entry(Value entry) {
    progress.accept(path);
    odd.orSkip(() -> readEntry(entry));
  }

  private void readEntry(Value entry) {
    if (entry.get("cve").isPresent()) {
      LocalDate published = nvd.read(entry.get("cve"));
      newestCve = published.isAfter(newestCve) ? published : newestCve;
    } else if (entry.get("cveID").isPresent()) {
      catalog
          .flaw(NvdRecords.cveId(entry.get("cveID")))
          .exploitedOn(odd.orElse(entry.get("dateAdded")::date, LocalDate.EPOCH));
    } else {
      throw new InvalidValue("the entry has neither cve (NVD) nor cveID (KEV)");
    }
  }

  @Override
  public void header(Value header, int entries) {
    hasRecords = true;
    boolean isKev = header.get("dateReleased").isPresent() || header.get("count").isPresent();
    Value count = header.get(isKev ? "count" : "resultsPerPage");
    if (count.count() != entries) {
      throw count.mustBe(entries + ", the number of entries in the file");
    }
    Value date = header.get(isKev ? "dateReleased" : "timestamp");
    LocalDate made = date.date();
    if (isFuture(made)) {
      throw date.mustBe("today or earlier; check this machine's clock");
    }
    if (isKev && entries == 0) {
      throw new InvalidValue("the KEV catalog is empty");
    } else if (isKev) {
      kevReleased = made;
    } else if (pages.size() == MAX_PAGES) {
      throw new InvalidValue("the file has more than " + MAX_PAGES + " pages");
    } else {
      int start = header.get("startIndex").count();
      int total = header.get("totalResults").count();
      boolean isArchive = entries > 0 && newestCve.isBefore(made.minusYears(1));
      pages.add(new NvdPage(path, start, (long) start + entries, total, made, isArchive));
    }
    newestCve = LocalDate.MIN;
  }

  @Override
  public void single(Value object) {
    progress.accept(path);
    hasRecords |= object.get("id").isPresent();
    odd.orSkip(() -> readOsv(object));
  }

  private void readOsv(Value advisory) {
    Set<String> siblings = new HashSet<>();
    LocalDate modified = osv.read(advisory, ecosystems, siblings).orElse(null);
    // One record with a date in the future must not keep a feed current forever.
    if (modified != null && !isFuture(modified)) {
      siblings.forEach(each -> osvModified.merge(each, modified, (a, b) -> a.isAfter(b) ? a : b));
    }
  }

  void requireRecords() throws FeedException {
    if (!hasRecords) {
      throw new FeedException(path + " is not an OSV record, an NVD 2.0 page or the KEV catalog");
    }
  }

  private boolean isFuture(LocalDate day) {
    return day.isAfter(today.plusDays(1));
  }
}
