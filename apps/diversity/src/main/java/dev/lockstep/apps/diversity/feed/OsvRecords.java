package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.InvalidValue;
import dev.lockstep.apps.diversity.pool.Part;
import dev.lockstep.apps.diversity.pool.Value;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import us.springett.cvss.Cvss;

/** Reads records in the Open Source Vulnerability format. */
@NullMarked
final class OsvRecords {
  private static final Pattern ID = Pattern.compile("[!-~]{1,200}");
  private static final Pattern ENDS_IN_CVE =
      Pattern.compile("(?:\\w+-)?(" + NvdRecords.CVE.pattern() + ")");

  /** The prefix and the base metrics. The library would count later metrics into the score. */
  private static final int CVSS_4_BASE_FIELDS = 12;

  private static final int MAX_CVES = 10_000;

  private final Catalog catalog;
  private final LocalDate today;
  private int withoutPackages;

  OsvRecords(Catalog catalog, LocalDate today) {
    this.catalog = catalog;
    this.today = today;
  }

  /** The number of records that do not say what they affect. */
  int withoutPackages() {
    return withoutPackages;
  }

  /**
   * Adds a record to the catalog.
   *
   * @param ecosystems receives those of the pool's ecosystems that the record names
   * @param siblings receives those of which it names any release
   */
  void read(Value advisory, Set<String> ecosystems, Set<String> siblings) {
    String id = advisory.get("id").text(ID, "an id without spaces");
    LocalDate published =
        date(advisory, "published").orElseGet(() -> advisory.get("modified").date());
    if (date(advisory, "withdrawn").filter(day -> !day.isAfter(today)).isPresent()) {
      return;
    }
    List<Value> severities = new ArrayList<>(advisory.get("severity").list());
    List<Value> entries = advisory.get("affected").list();
    withoutPackages += entries.isEmpty() ? 1 : 0;
    Set<Report> reports = new HashSet<>();
    for (Value affected : entries) {
      if (match(affected, published, ecosystems, siblings, reports)) {
        severities.addAll(affected.get("severity").list());
      }
    }
    Set<String> ids = cveIds(advisory, id);
    if (ids.size() > MAX_CVES) {
      throw new InvalidValue("the record names more than " + MAX_CVES + " CVEs");
    } else if (ids.isEmpty() && reports.isEmpty()) {
      return;
    }
    Set<Rating> ratings = new HashSet<>();
    for (Value severity : severities) {
      try {
        rating(severity, ids.size() > 1, published).ifPresent(ratings::add);
      } catch (InvalidValue e) {
        // A bad vector about other software must not block every run.
        if (!reports.isEmpty()) {
          throw e;
        }
      }
    }
    for (String each : ids.isEmpty() ? Set.of(id) : ids) {
      Flaw flaw = catalog.flaw(each);
      if (reports.isEmpty()) {
        ratings.forEach(flaw::addForeign);
      } else {
        flaw.publishedOn(published);
        ratings.forEach(flaw::add);
        reports.forEach(flaw::add);
      }
    }
  }

  /** Some programs write an unset time as the year 1 or 1970. */
  private static Optional<LocalDate> date(Value advisory, String key) {
    return advisory.get(key).optional(Value::date).filter(day -> day.isAfter(LocalDate.EPOCH));
  }

  private boolean match(
      Value affected,
      LocalDate published,
      Set<String> ecosystems,
      Set<String> siblings,
      Set<Report> reports) {
    Value software = affected.get("package");
    if (!software.isPresent()) {
      return false; // a range of commits in a repository
    }
    String named = software.get("ecosystem").text().toLowerCase(Locale.ROOT);
    String name = software.get("name").text().toLowerCase(Locale.ROOT);
    boolean matches = false;
    for (String ecosystem : catalog.ecosystems()) {
      if (isWithin(named, ecosystem.split(":", 2)[0])) {
        siblings.add(ecosystem);
      }
      if (isWithin(named, ecosystem)) {
        ecosystems.add(ecosystem);
        Report.Fix fix = fix(affected);
        for (Part part :
            List.of(new Part.OsvPackage(ecosystem, name), new Part.OsvPackage(ecosystem, null))) {
          List<Report> found = catalog.match(part, published, fix);
          reports.addAll(found);
          matches |= !found.isEmpty();
        }
      }
    }
    return matches;
  }

  private static boolean isWithin(String named, String ecosystem) {
    return named.startsWith(ecosystem)
        && (named.length() == ecosystem.length() || named.charAt(ecosystem.length()) == ':');
  }

  /** A fix is released if every range of affected versions ends in a fixed one. */
  private static Report.Fix fix(Value affected) {
    List<Value> ranges = affected.get("ranges").list();
    for (Value range : ranges) {
      int introduced = 0;
      int fixed = 0;
      for (Value event : range.get("events").list()) {
        introduced += event.get("introduced").isPresent() ? 1 : 0;
        fixed += event.get("fixed").optional(Value::text).isPresent() ? 1 : 0;
      }
      if (fixed < Math.max(1, introduced)) {
        return Report.Fix.NONE;
      }
    }
    return ranges.isEmpty() ? Report.Fix.NONE : Report.Fix.RELEASED;
  }

  /** Related records are other flaws, except in feeds that name their CVEs nowhere else. */
  private static Set<String> cveIds(Value advisory, String id) {
    Set<String> ids = new TreeSet<>();
    addCve(id, ids);
    for (String key : List.of("aliases", "upstream")) {
      advisory.get(key).list().forEach(other -> addCve(other.text(), ids));
    }
    if (ids.isEmpty()) {
      advisory.get("related").list().forEach(other -> addCve(other.text(), ids));
    }
    return ids;
  }

  private static void addCve(String id, Set<String> ids) {
    Matcher cve = ENDS_IN_CVE.matcher(id);
    if (cve.matches()) {
      ids.add(cve.group(1).toUpperCase(Locale.ROOT));
    }
  }

  private static Optional<Rating> rating(Value severity, boolean ofSeveral, LocalDate published) {
    if (!List.of("CVSS_V2", "CVSS_V3", "CVSS_V4").contains(severity.get("type").text())) {
      return Optional.empty(); // a distribution's own priority
    }
    String vector = severity.get("score").text();
    Rating.Source source = Rating.Source.CVSS_2;
    if (vector.startsWith("CVSS:3.")) {
      source = vector.startsWith("CVSS:3.0") ? Rating.Source.CVSS_3_0 : Rating.Source.CVSS_3_1;
    } else if (vector.startsWith("CVSS:4.")) {
      source = Rating.Source.CVSS_4_0;
      vector =
          Arrays.stream(vector.split("/", -1))
              .limit(CVSS_4_BASE_FIELDS)
              .collect(Collectors.joining("/"));
    }
    try {
      double score = Cvss.fromVector(vector).calculateScore().getBaseScore();
      return Optional.of(new Rating(ofSeveral ? Rating.Source.ADVISORY : source, score, published));
    } catch (RuntimeException e) { // the library throws several kinds for malformed vectors
      throw severity.get("score").mustBe("a CVSS vector");
    }
  }
}
