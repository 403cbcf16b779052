package dev.lockstep.protocol.client;

import dev.lockstep.protocol.view.QuorumSystem;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The members of one view that recently answered a read with BUSY. Replicas throttle reads per
 * client identity, so BUSY for one read also explains why the client's other reads are late.
 */
@NullMarked
final class BusyMembers {
  private final QuorumSystem quorums;

  /** By position in the view, in microseconds. */
  private final long[] busyUntil;

  BusyMembers(QuorumSystem quorums) {
    this.quorums = quorums;
    busyUntil = new long[quorums.view().size()];
    Arrays.fill(busyUntil, Long.MIN_VALUE);
  }

  /** The member at this position counts as busy at least until the given time. */
  void add(int member, long untilMicros) {
    busyUntil[member] = Math.max(busyUntil[member], untilMicros);
  }

  /**
   * Whether the members that are not busy are no quorum. That takes at least f+1 busy members, so
   * faulty replicas alone cannot cause it.
   */
  boolean leaveNoQuorum(long nowMicros) {
    long others = 0;
    for (int member = 0; member < busyUntil.length; member++) {
      others |= busyUntil[member] <= nowMicros ? 1L << member : 0;
    }
    return !quorums.isVoteQuorum(others);
  }
}
