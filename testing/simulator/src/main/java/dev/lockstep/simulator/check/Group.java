package dev.lockstep.simulator.check;

import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The checkers' own quorum arithmetic of one view; sets of replicas are masks by their ids.
 * Deliberately naive, and deliberately not {@link dev.lockstep.protocol.view.QuorumSystem}: a
 * mistake there must not hide itself here.
 */
final class Group {
  private final View view;
  private final long members;
  private final long total;
  private final long heaviest;
  private final long byzantineMask;
  private final long byzantineWeight;

  Group(View view, Set<Integer> byzantine) {
    this.view = view;
    long all = 0;
    long sum = 0;
    List<Integer> weights = new ArrayList<>();
    for (View.Member member : view.members()) {
      all |= 1L << member.replica();
      sum += member.weight();
      weights.add(member.weight());
    }
    members = all;
    total = sum;
    weights.sort((a, b) -> Integer.compare(b, a));
    long top = 0;
    for (int i = 0; i < view.faults(); i++) {
      top += weights.get(i);
    }
    heaviest = top;
    long mask = 0;
    for (int replica : byzantine) {
      mask |= bit(replica);
    }
    byzantineMask = mask;
    byzantineWeight = weight(mask);
  }

  View view() {
    return view;
  }

  boolean isByzantineMode() {
    return view.mode() == View.Mode.BYZANTINE;
  }

  /** The bit of a replica, or 0 when it is no member. */
  long bit(int replica) {
    return isMember(replica) ? 1L << replica : 0;
  }

  boolean isMember(int replica) {
    return replica >= 0 && replica < Groups.REPLICAS && (members >>> replica & 1) != 0;
  }

  long weight(long mask) {
    long sum = 0;
    for (View.Member member : view.members()) {
      if ((mask >>> member.replica() & 1) != 0) {
        sum += member.weight();
      }
    }
    return sum;
  }

  /** More than (total + f heaviest) / 2; in crash mode more than half. */
  boolean isVoteQuorum(long mask) {
    return isEnough(weight(mask));
  }

  /** Whether these correct replicas are a vote quorum together with all Byzantine ones. */
  boolean isVoteQuorumWithByzantine(long correct) {
    return isEnough(weight(correct & ~byzantineMask) + byzantineWeight);
  }

  /**
   * Whether WRITEs of these correct replicas, and of all Byzantine ones, decide on the fast path.
   */
  boolean decidesFast(long correct) {
    return view.hasFastPath() && (correct | byzantineMask) == members;
  }

  private boolean isEnough(long weight) {
    return 2 * weight > total + (isByzantineMode() ? heaviest : 0);
  }

  /** Whether STOPs of these, and of all Byzantine ones, install a regency: a count, no weight. */
  boolean installs(long mask) {
    int needed = isByzantineMode() ? 2 * view.faults() + 1 : view.faults() + 1;
    return Long.bitCount(mask & members | byzantineMask) >= needed;
  }

  /** Whether these are more members than may lie. */
  boolean hasOneCorrect(long mask) {
    return Long.bitCount(mask & members) > (isByzantineMode() ? view.faults() : 0);
  }
}
