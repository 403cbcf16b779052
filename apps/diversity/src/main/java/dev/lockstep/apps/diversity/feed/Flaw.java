package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.InvalidValue;
import java.time.LocalDate;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** All that the feeds say about one vulnerability. The order of the records does not matter. */
@NullMarked
public final class Flaw {
  private static final int MAX_REPORTS = 10_000;

  private final String id;
  private LocalDate published = LocalDate.MAX;
  private LocalDate exploited = LocalDate.MAX;

  // Most flaws concern no image and have one rating, so these start without an allocation.
  private List<Rating> ratings = List.of();
  private Set<Report> reports = Set.of();

  Flaw(String id) {
    this.id = id;
  }

  /** The CVE id, or the id of an advisory that names no CVE. */
  public String id() {
    return id;
  }

  /** The day of its first record in any feed. */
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
    if (ratings.isEmpty()) {
      ratings = List.of(rating);
    } else if (ratings.stream().noneMatch(known -> known.supersedes(rating))) {
      ratings =
          Stream.concat(Stream.of(rating), ratings.stream().filter(old -> !rating.supersedes(old)))
              .toList();
    }
  }

  void add(Report report) {
    if (reports.isEmpty()) {
      reports = new HashSet<>();
    }
    if (reports.add(report) && reports.size() > MAX_REPORTS) {
      throw new InvalidValue(id + " has more than " + MAX_REPORTS + " different reports");
    }
  }
}
