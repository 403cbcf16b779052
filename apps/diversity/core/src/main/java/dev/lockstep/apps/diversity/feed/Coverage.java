package dev.lockstep.apps.diversity.feed;

import java.nio.file.Path;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Refuses feeds that are stale, or that lack something the pool needs. */
@NullMarked
final class Coverage {
  private record Dated(Path file, LocalDate date) {}

  /** A place between two pages of a query with that many results. */
  private record Boundary(int total, long index) {}

  /** The file of this year also holds all earlier records. */
  private static final int FIRST_NVD_YEAR = 2002;

  /** KEV's date moves only when the catalog changes, which has paused for up to four weeks. */
  private static final int KEV_PAUSE_DAYS = 30;

  private static final Pattern YEARLY = Pattern.compile("nvdcve-2\\.0-(20\\d\\d)\\D");

  private final SortedSet<Integer> years = new TreeSet<>();
  private final Map<String, Dated> ecosystems = new HashMap<>();
  private final List<FeedFile.NvdPage> pages = new ArrayList<>();
  private final LocalDate day;
  private final int maxAgeDays;
  private @Nullable Dated kev;

  Coverage(LocalDate day, int maxAgeDays) {
    this.day = day;
    this.maxAgeDays = maxAgeDays;
  }

  void add(FeedFile file) {
    pages.addAll(file.pages);
    Matcher yearly = YEARLY.matcher(String.valueOf(file.path.getFileName()));
    if (yearly.find() && !file.pages.isEmpty()) {
      years.add(Integer.valueOf(yearly.group(1)));
    }
    for (String ecosystem : file.ecosystems) {
      LocalDate modified = file.osvModified.getOrDefault(ecosystem, LocalDate.MIN);
      ecosystems.merge(ecosystem, new Dated(file.path, modified), Coverage::newer);
    }
    if (file.kevReleased != null) {
      Dated released = new Dated(file.path, file.kevReleased);
      kev = kev == null ? released : newer(kev, released);
    }
  }

  private static Dated newer(Dated a, Dated b) {
    return b.date().isAfter(a.date()) ? b : a;
  }

  boolean hasKev() {
    return kev != null;
  }

  void check(Path folder, Catalog catalog) throws FeedException {
    for (String ecosystem : catalog.ecosystems()) {
      Dated newest = ecosystems.get(ecosystem);
      if (newest == null) {
        throw new FeedException(
            "%s has no OSV record for the ecosystem %s; download its feed or correct the name"
                .formatted(folder, ecosystem));
      } else if (newest.date().equals(LocalDate.MIN)) {
        throw new FeedException(
            newest.file() + " has only dates in the future; check this machine's clock");
      }
      requireCurrent(newest, "the newest 'modified' for " + ecosystem);
    }
    if (kev != null) {
      requireCurrent(kev, "dateReleased", KEV_PAUSE_DAYS);
    }
    if (pages.isEmpty() && !catalog.products().isEmpty()) {
      throw new FeedException(folder + " has no NVD file, but the pool names CPE products");
    }
    checkPages();
    // A year's file appears with its first record.
    int last = day.minusDays(maxAgeDays).minusWeeks(1).getYear();
    List<Integer> missing =
        years.isEmpty()
            ? List.of()
            : IntStream.rangeClosed(years.first(), Math.max(last, years.last()))
                .boxed()
                .filter(year -> !years.contains(year))
                .toList();
    if (!missing.isEmpty()) {
      throw new FeedException(
          folder + " lacks the NVD files of the years " + missing + "; download them");
    }
  }

  /** Old years may be left out on purpose. */
  Optional<String> warning() {
    return years.stream()
        .findFirst()
        .filter(first -> first > FIRST_NVD_YEAR)
        .map(first -> "the NVD files of the years before " + first + " are missing");
  }

  private void checkPages() throws FeedException {
    // As many pages must start at each boundary as end there.
    Map<Boundary, Integer> surplus = new HashMap<>();
    Dated newest = null;
    for (FeedFile.NvdPage page : pages) {
      surplus.merge(new Boundary(page.total(), page.start()), 1, Integer::sum);
      surplus.merge(new Boundary(page.total(), page.end()), -1, Integer::sum);
      Dated made = new Dated(page.file(), page.made());
      newest = newest == null ? made : newer(newest, made);
      // The file of a past year may stay the same for weeks.
      if (!page.isArchive()) {
        requireCurrent(made, "timestamp");
      }
    }
    if (newest != null) {
      requireCurrent(newest, "timestamp");
    }
    for (FeedFile.NvdPage page : pages) {
      boolean lacksNext =
          page.end() < page.total()
              && (page.end() == page.start()
                  || surplus.getOrDefault(new Boundary(page.total(), page.end()), 0) < 0);
      if (lacksNext
          || (page.start() > 0
              && surplus.getOrDefault(new Boundary(page.total(), page.start()), 0) > 0)) {
        throw new FeedException(
            "%s has %d of %d NVD records from startIndex %d on, and the page %s it is missing"
                .formatted(
                    page.file(),
                    page.end() - page.start(),
                    page.total(),
                    page.start(),
                    lacksNext ? "after" : "before"));
      }
    }
  }

  private void requireCurrent(Dated feed, String field) throws FeedException {
    requireCurrent(feed, field, 0);
  }

  private void requireCurrent(Dated feed, String field, int pauseDays) throws FeedException {
    long age = ChronoUnit.DAYS.between(feed.date(), day);
    if (age - pauseDays > maxAgeDays) {
      throw new FeedException(
          "%s is stale: %s is %s, %d days before %s. Download it again; --max-feed-age allows %d days"
              .formatted(feed.file(), field, feed.date(), age, day, (long) maxAgeDays + pauseDays));
    }
  }
}
