package dev.lockstep.testkit;

import org.jspecify.annotations.NullMarked;

/**
 * What a {@linkplain LocalCluster.Builder#checked checked} cluster demands of its service. Where
 * one command fails several checks, the first of them in this order is reported.
 */
@NullMarked
public enum ServiceCheck {
  /** No command, read or replier throws. */
  NO_EXCEPTIONS,

  /** Each command gives the same reply and the same snapshot on all replicas. */
  DETERMINISM,

  /**
   * A new object restores each snapshot, writes the same bytes, and executes the next command with
   * the same result. A snapshot does not change when the service goes on.
   */
  SNAPSHOTS,

  /** A read does not change the snapshot. */
  READS_CHANGE_NOTHING,

  /** A read gives the same answer, and changes nothing, when it is ordered instead. */
  READS_CAN_BE_ORDERED
}
