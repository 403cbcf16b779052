package dev.lockstep.apps.diversity.feed;

import java.time.LocalDate;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** A CVSS base score, and the day on which its record was published. */
@NullMarked
record Rating(Source source, double score, LocalDate published) {
  /** The greatest rating is used. Among equal sources that is the highest score. */
  static final Comparator<Rating> PREFERENCE =
      Comparator.comparing(Rating::source).thenComparingDouble(Rating::score);

  /** In ascending order of preference. */
  enum Source {
    /** One score for an advisory about several flaws. */
    ADVISORY,
    CVSS_2,
    CVSS_4_0,
    CVSS_3_0,
    CVSS_3_1
  }

  /** Whether the other rating is not needed on any day. */
  boolean supersedes(Rating other) {
    return !published.isAfter(other.published) && PREFERENCE.compare(this, other) >= 0;
  }
}
