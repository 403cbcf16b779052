package dev.lockstep.apps.diversity.feed;

import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;

/**
 * A feed's statement that a flaw is in an image.
 *
 * @param image the image's index
 * @param common whether the flaw is in a part that all images have
 */
@NullMarked
public record Report(int image, boolean common, LocalDate published, Fix fix) {
  /** What the feed knows about a fix. */
  public enum Fix {
    RELEASED,
    NONE,
    /** The feed does not track fixes. */
    UNKNOWN
  }

  /** Whether a build of that day has the flaw. A build on the day of the fix may lack the fix. */
  public boolean isOpenIn(LocalDate built) {
    return fix == Fix.NONE || !built.isAfter(published);
  }
}
