package dev.lockstep.apps.shards;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A group's data for some keys.
 *
 * @param claim the keys, and the ownership under which the data was last written or sealed
 * @param slice null unless the data is in a sealed slice
 * @param isServed whether clients use it, because it is not sealed and its group was not restored
 */
@NullMarked
record Copy(GroupStatus holder, Claim claim, @Nullable Move slice, boolean isServed) {
  /**
   * A move raises an epoch by 1. A rewrite raises the group's next epoch to its time in
   * microseconds, which is further than this from all epochs before the restore.
   */
  private static final long MAX_MOVES = 100_000;

  String group() {
    return holder.name();
  }

  long epoch() {
    return claim.epoch();
  }

  /** A rewrite cannot unpack a slice into a group that owns some of its keys again. */
  boolean canBeServed() {
    return slice == null || holder.owned(slice.range()).isEmpty();
  }

  /**
   * Whether moves alone led from this copy to the other, which then has every key that no client
   * deleted. If a reconciliation lies between them, the other may stem from older data or none.
   */
  boolean isAncestorOf(Copy other) {
    return !isServed
        && other.epoch() >= epochOfNextMove()
        && other.epoch() - holder.lastEpoch() <= MAX_MOVES;
  }

  /** The lowest epoch in which this data can have reached another group. */
  private long epochOfNextMove() {
    Move plan = holder.outgoing();
    return plan != null && plan.epoch() >= epoch() && plan.range().contains(claim.range())
        ? plan.epoch()
        : holder.lastEpoch() + 1;
  }
}
