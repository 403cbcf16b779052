package dev.lockstep.sql.message;

import org.jspecify.annotations.NullMarked;

/** What a transaction sees of others. */
@NullMarked
public enum Isolation {

  /** Each statement sees all commits that were acknowledged before it began. */
  READ_COMMITTED,
  /** One snapshot, as in PostgreSQL. */
  REPEATABLE_READ,
  /**
   * One snapshot. A transaction that writes fails if another of this level has since written a
   * table that it has used.
   */
  SERIALIZABLE
}
