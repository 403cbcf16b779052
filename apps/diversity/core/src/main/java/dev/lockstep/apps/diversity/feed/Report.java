package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.Image;
import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;

/**
 * A feed's statement that a flaw is in an image, or was in an earlier build of it.
 *
 * @param image the image's index
 * @param common whether the flaw is in a part that all images have
 * @param negligible whether the distribution rates it so
 */
@NullMarked
public record Report(
    int image, boolean common, LocalDate published, Fix fix, Match match, boolean negligible) {
  /** What the record says about the version that the pool states. */
  public enum Match {
    /** The pool states no version, or only a series, so dates decide. */
    VAGUE,
    AFFECTED,
    /** The versions cannot be compared. */
    UNDECIDED,
    /** It is a later version of a package that had the flaw. */
    FIXED,
    /** It is a later release of a product, and may not share the flawed code. */
    LATER,
    /** No build of the image has the flaw. */
    UNRELATED
  }

  /** Whether a build has the flaw, from the best case to the worst. */
  public enum Status {
    CLEAR,
    /** The build is later than an NVD record, which tells nothing of a fix. */
    PRESUMED_FIXED,
    /** Uncertain: the fix came at some time before the record's last change. */
    UNDATED_FIX,
    /** Uncertain: the stated version is not affected, but it is that of a later build. */
    OLDER_BUILD,
    /** Uncertain: the stated version cannot be compared with the record. */
    UNDECIDED,
    OPEN;

    /** Whether the flaw is open, or may be. */
    public boolean isExposed() {
      return this != CLEAR && this != PRESUMED_FIXED;
    }
  }

  /** Whether the flaw counts towards the image's risk. */
  public boolean showsSharedCode() {
    return match != Match.LATER;
  }

  /** A stated version outranks the dates. A build on the day of a fix may lack the fix. */
  public Status statusIn(Image own, LocalDate built) {
    if (match == Match.AFFECTED) {
      return Status.OPEN;
    } else if (match == Match.UNDECIDED) {
      return Status.UNDECIDED;
    } else if (match != Match.VAGUE) {
      return built.isBefore(own.built()) ? Status.OLDER_BUILD : Status.CLEAR;
    } else if (fix.kind() == Fix.Kind.NONE || !built.isAfter(published)) {
      return Status.OPEN;
    } else if (fix.kind() == Fix.Kind.UNTRACKED) {
      return Status.PRESUMED_FIXED;
    }
    return built.isAfter(fix.latest()) ? Status.CLEAR : Status.UNDATED_FIX;
  }

  Report with(Fix other) {
    return new Report(image, common, published, other, match, negligible);
  }
}
