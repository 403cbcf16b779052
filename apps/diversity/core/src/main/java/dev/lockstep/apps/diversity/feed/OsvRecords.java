package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.feed.Catalog.Use;
import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Value;
import dev.lockstep.apps.diversity.version.VersionOrder;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads records in the Open Source Vulnerability format. */
@NullMarked
final class OsvRecords {
  private static final Pattern ID = Pattern.compile("[!-~]{1,200}");
  private static final Pattern ENDS_IN_CVE =
      Pattern.compile("(?:\\w+-)?(" + NvdRecords.CVE.pattern() + ")");

  /** Advisories are published with their fix. Any other record may have gained it later. */
  private static final Pattern ADVISORY =
      Pattern.compile("(DSA|DLA|DTSA|USN|(AL|RH|RL|RX)[SBE]A|(open)?SUSE-[A-Z]U|MGASA|OESA)-.*");

  private static final int MAX_CVES = 10_000;

  /** The dates of a record, and what it says about the pool. */
  private record Reading(
      Value advisory, LocalDate published, LocalDate latestFix, Set<Report> reports) {}

  private final Catalog catalog;
  private final OddRecords odd;
  private final LocalDate today;
  private int withoutPackages;

  OsvRecords(Catalog catalog, OddRecords odd, LocalDate today) {
    this.catalog = catalog;
    this.odd = odd;
    this.today = today;
  }

  /** The number of records that do not say what they affect. */
  int withoutPackages() {
    return withoutPackages;
  }

  /**
   * Adds a record to the catalog. A date that cannot be read counts as today, and so clears no
   * build.
   *
   * @param ecosystems receives those of the pool's ecosystems that the record names
   * @param siblings receives those of which it names any release
   * @return the day of its last change, if it tells
   */
  Optional<LocalDate> read(Value advisory, Set<String> ecosystems, Set<String> siblings) {
    String id = advisory.get("id").text(ID, "an id without spaces");
    Optional<LocalDate> modified = date(advisory, "modified");
    LocalDate published = date(advisory, "published").or(() -> modified).orElse(today);
    if (date(advisory, "withdrawn").filter(day -> !day.isAfter(today)).isPresent()) {
      return modified;
    }
    LocalDate latestFix = ADVISORY.matcher(id).matches() ? published : modified.orElse(today);
    Reading reading = new Reading(advisory, published, latestFix, new HashSet<>());
    List<Value> rated = new ArrayList<>(List.of(advisory));
    Map<Value, OsvEntry> entries = entries(advisory);
    Set<OsvEntry> listed = new HashSet<>(entries.values());
    entries.forEach((affected, entry) -> {
      List<Use> uses = new ArrayList<>();
      for (String ecosystem : catalog.ecosystems()) {
        if (entry.isWithin(ecosystem.split(":", 2)[0])) {
          siblings.add(ecosystem);
        }
        if (entry.isWithin(ecosystem)
            || (entry.twin().isWithin(ecosystem) && !listed.contains(entry.twin()))) {
          ecosystems.add(ecosystem);
          uses.addAll(catalog.usesOf(ecosystem, entry.name()));
        }
      }
      if (!uses.isEmpty()) {
        report(reading, affected, entry, uses);
        rated.add(affected);
      }
    });
    add(id, reading, rated);
    return modified;
  }

  /** Some programs write an unset time as the year 1 or 1970. */
  private Optional<LocalDate> date(Value advisory, String key) {
    return odd.orElse(() -> advisory.get(key).optional(Value::date), Optional.<LocalDate>empty())
        .filter(day -> day.isAfter(LocalDate.EPOCH));
  }

  private Map<Value, OsvEntry> entries(Value advisory) {
    List<Value> all = advisory.get("affected").list();
    withoutPackages += all.isEmpty() ? 1 : 0;
    Map<Value, OsvEntry> entries = new LinkedHashMap<>();
    for (Value affected : all) {
      // An entry without a package is a range of commits in a repository.
      odd.orSkip(() ->
          affected
              .get("package")
              .optional(OsvEntry::of)
              .ifPresent(entry -> entries.put(affected, entry)));
    }
    return entries;
  }

  private void report(Reading reading, Value affected, OsvEntry entry, List<Use> uses) {
    Fix fix = odd.orElse(() -> OsvRanges.fix(affected, reading.latestFix()), Fix.NONE);
    boolean isNegligible =
        odd.orElse(() -> OsvSeverities.isNegligible(reading.advisory(), affected, entry), false);
    for (Use use : uses) {
      catalog.noteMatch(use.part());
      List<Part.OsvPackage> ofImage =
          uses.stream()
              .filter(other -> other.image() == use.image())
              .map(other -> (Part.OsvPackage) other.part())
              .toList();
      String version = use.part().version();
      Report.Match match = Report.Match.VAGUE;
      if (version != null) {
        VersionOrder order = VersionOrder.of(entry.ecosystem()).orElseThrow();
        match = odd.orElse(() -> OsvRanges.match(affected, version, order), Report.Match.UNDECIDED);
      } else if (ofImage.stream().anyMatch(part -> part.version() != null)) {
        continue;
      }
      boolean getsFix =
          !OsvEntry.isUbuntuPro(entry.ecosystem())
              || ofImage.stream().anyMatch(part -> OsvEntry.isUbuntuPro(part.ecosystem()));
      if (match != Report.Match.UNRELATED) {
        reading
            .reports()
            .add(use.report(reading.published(), getsFix ? fix : Fix.NONE, match, isNegligible));
      }
    }
  }

  private void add(String id, Reading reading, List<Value> rated) {
    Set<Report> reports = reading.reports();
    Set<String> ids = cveIds(reading.advisory(), id);
    if (ids.size() > MAX_CVES) {
      throw new LimitExceeded("the record names more than " + MAX_CVES + " CVEs");
    } else if (ids.isEmpty() && reports.isEmpty()) {
      return;
    }
    // A bad vector about other software is not worth a warning.
    OddRecords problems = reports.isEmpty() ? new OddRecords() : odd;
    Set<Rating> ratings = new HashSet<>();
    for (Value parent : rated) {
      for (Value severity : problems.orElse(parent.get("severity")::list, List.<Value>of())) {
        problems
            .orElse(
                () -> OsvSeverities.rating(severity, ids.size() > 1, reading.published()),
                Optional.<Rating>empty())
            .ifPresent(ratings::add);
      }
    }
    for (String each : ids.isEmpty() ? Set.of(id) : ids) {
      Flaw flaw = catalog.flaw(each);
      if (reports.isEmpty()) {
        ratings.forEach(flaw::addForeign);
      } else {
        flaw.publishedOn(reading.published());
        ratings.forEach(flaw::add);
        reports.forEach(flaw::add);
      }
    }
  }

  /** Related records are other flaws, except in feeds that name their CVEs nowhere else. */
  private Set<String> cveIds(Value advisory, String id) {
    Set<String> ids = new TreeSet<>();
    addCve(id, ids);
    for (String key : List.of("aliases", "upstream")) {
      addCves(advisory.get(key), ids);
    }
    if (ids.isEmpty()) {
      addCves(advisory.get("related"), ids);
    }
    return ids;
  }

  private void addCves(Value list, Set<String> ids) {
    for (Value other : odd.orElse(list::list, List.<Value>of())) {
      addCve(odd.orElse(other::text, ""), ids);
    }
  }

  private static void addCve(String id, Set<String> ids) {
    Matcher cve = ENDS_IN_CVE.matcher(id);
    if (cve.matches()) {
      ids.add(cve.group(1).toUpperCase(Locale.ROOT));
    }
  }
}
