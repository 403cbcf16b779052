package dev.lockstep.protocol.replica.kernel;

/**
 * Everything that a replica does because time passes, and from which setting the time follows.
 * Timers that are due at the same time fire in this order.
 */
public enum Timer {
  /** The link to the leader stays closed, or the reports of that have changed. */
  LINK,
  /** The leader asks for a lease again: a quarter of its length. */
  LEASE,
  /** The leases that held this replica's STOPDATA back have ended. */
  TESTIMONY,
  /** An installed regency does not get going: the request timeout, doubled as regencies fail. */
  SYNC,
  /**
   * STATUS to all: the status period. Decisions that were asked for do not come, or nobody was
   * asked: the fetch period. And what others have said of themselves is looked at.
   */
  STATUS,
  /** A replica that was started again asks again: the status period. */
  RECOVER,
  /** A peer that asked for pieces of a checkpoint has budget again: some milliseconds. */
  CHECKPOINT_PIECES,
  /**
   * Pieces of a state that were asked for do not come: the fetch period; offers: the status period.
   */
  TRANSFER,
  /** A request waits too long: the request timeout, doubled as regencies fail. */
  REQUEST,
  /** A deferred ACCEPT has waited enough: 10 ms, or for a WRITE that is missing one round. */
  ACCEPT,
  /** A value or a body is missing: the fetch period. */
  VALUE,
  /** An instance is stuck for want of a late client's signed requests: some usual rounds. */
  LATE,
  /** A batch has had its time to fill: the batch pause. */
  BATCH,
  /** The leader asks for vouches: soon for what has just come, and again after the fetch period. */
  VOUCHES,
  /** The leader may propose another empty batch: the fetch period, or a deadline of the service. */
  FILLER
}
