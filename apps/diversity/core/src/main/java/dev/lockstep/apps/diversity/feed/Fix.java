package dev.lockstep.apps.diversity.feed;

import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;

/**
 * What a record knows about a fix.
 *
 * @param versions the fixed versions, by which two records about one fix are recognized
 * @param latest the fix was released on this day or earlier
 */
@NullMarked
public record Fix(Kind kind, String versions, LocalDate latest) {
  static final Fix NONE = new Fix(Kind.NONE, "", LocalDate.MAX);
  static final Fix UNTRACKED = new Fix(Kind.UNTRACKED, "", LocalDate.MAX);

  /** Whether there is a fix. */
  public enum Kind {
    RELEASED,
    NONE,
    /** The feed does not track fixes. */
    UNTRACKED
  }
}
