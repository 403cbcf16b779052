package dev.lockstep.apps.diversity.feed;

import java.time.LocalDate;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** All that the feeds say about one vulnerability. The order of the records does not matter. */
@NullMarked
public final class Flaw {
  private static final int MAX_REPORTS = 100_000;

  private final String id;
  private LocalDate published = LocalDate.MAX;
  private LocalDate exploited = LocalDate.MAX;

  // Most flaws concern no image and have one rating, so these start without an allocation.
  private List<Rating> ratings = List.of();
  private List<Rating> foreignRatings = List.of();
  private Set<Report> reports = Set.of();

  Flaw(String id) {
    this.id = id;
  }

  /** The CVE id, or the id of an advisory that names no CVE. */
  public String id() {
    return id;
  }

  /** The day of its first record in NVD, or in OSV about an image. */
  public LocalDate published() {
    return published;
  }

  public boolean isExploitedBefore(LocalDate day) {
    return exploited.isBefore(day);
  }

  /** The preferred CVSS base score among the records published before that day. */
  public Optional<Double> cvssBefore(LocalDate day) {
    return ratings.stream()
        .filter(rating -> rating.published().isBefore(day))
        .max(Rating.PREFERENCE)
        .map(Rating::score);
  }

  /** The highest such score among the OSV records about other software, or 0. */
  public double foreignCvssBefore(LocalDate day) {
    return foreignRatings.stream()
        .filter(rating -> rating.published().isBefore(day))
        .mapToDouble(Rating::score)
        .max()
        .orElse(0);
  }

  public Set<Report> reports() {
    return Collections.unmodifiableSet(reports);
  }

  void publishedOn(LocalDate day) {
    published = day.isBefore(published) ? day : published;
  }

  void exploitedOn(LocalDate day) {
    exploited = day.isBefore(exploited) ? day : exploited;
  }

  void add(Rating rating) {
    ratings = merge(ratings, rating);
  }

  void addForeign(Rating rating) {
    // With one source for all, only the score decides.
    foreignRatings =
        merge(
            foreignRatings, new Rating(Rating.Source.ADVISORY, rating.score(), rating.published()));
  }

  private static List<Rating> merge(List<Rating> known, Rating rating) {
    if (known.isEmpty()) {
      return List.of(rating);
    } else if (known.stream().anyMatch(old -> old.supersedes(rating))) {
      return known;
    }
    return Stream.concat(Stream.of(rating), known.stream().filter(old -> !rating.supersedes(old)))
        .toList();
  }

  /** After the last record: an advisory dates a fix for all records that name the same fix. */
  void dateFixes() {
    record Key(int image, String versions) {}
    Map<Key, LocalDate> earliest = new HashMap<>();
    for (Report each : reports) {
      earliest.merge(
          new Key(each.image(), each.fix().versions()),
          each.fix().latest(),
          (a, b) -> a.isBefore(b) ? a : b);
    }
    Set<Report> dated = new HashSet<>();
    for (Report each : reports) {
      Fix fix = each.fix();
      LocalDate latest = earliest.getOrDefault(new Key(each.image(), fix.versions()), fix.latest());
      // Without the versions, the reports on a kernel's many packages become few.
      dated.add(each.with(new Fix(fix.kind(), "", latest)));
    }
    reports = dated;
  }

  void add(Report report) {
    if (reports.isEmpty()) {
      reports = new HashSet<>();
    }
    if (reports.add(report) && reports.size() > MAX_REPORTS) {
      throw new LimitExceeded(id + " has more than " + MAX_REPORTS + " different reports");
    }
  }
}
