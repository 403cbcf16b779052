package dev.lockstep.storage;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * How far the group was when a backup began. Certificates and vouchers prove that a state is true,
 * and only a replica that is in touch with a quorum can say that it is recent.
 *
 * @param groupInstance empty if no such replica answered
 */
@NullMarked
public record Recency(OptionalLong groupInstance) {
  /**
   * A running replica's answer, from before the copy.
   *
   * @param lag instances that it knows others to have delivered beyond its own
   * @param takesPart whether it is in touch with a quorum
   */
  public record Report(long delivered, long lag, boolean takesPart) {}

  public static Recency of(List<Report> reports) {
    return new Recency(
        reports.stream()
            .filter(Report::takesPart)
            .mapToLong(each -> each.delivered + each.lag)
            .max());
  }

  /** If not, the quorum may be lost, and the backup needs {@link StateCopy#keepingVotes}. */
  public boolean isKnown() {
    return groupInstance.isPresent();
  }

  /** The number of instances that a backup with this last one lacks. */
  public OptionalLong behind(long instance) {
    return groupInstance.stream().map(group -> Math.max(0, group - instance)).findAny();
  }

  /** Whether a backup with this last instance lacks nothing. */
  public boolean isReachedBy(long instance) {
    return behind(instance).orElse(1) == 0;
  }
}
