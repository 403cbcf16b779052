package dev.lockstep.sql.server.determinism;

import org.jspecify.annotations.NullMarked;

/** Something that a statement may do, itself or through defaults, views, functions and triggers. */
@NullMarked
public enum Trait {
  /** It reads the transaction's time. */
  TIME,
  /** It draws random values. */
  CHANCE,
  /** It draws from a sequence. */
  DRAWS,
  /** A view, a function or a trigger draws for it, so its text does not tell how often. */
  DRAWS_IN_CODE,

  /** It calls {@code setval}. */
  SETS_SEQUENCE,
  /** It reads the position of a sequence. */
  READS_SEQUENCE,
  /** It writes rows. */
  WRITES,
  /** It runs a function or trigger of the application. */
  CODE,
  /** It uses a value that may differ between replicas. */
  LOCAL,
  /** It reads the catalogue. */
  CATALOG,
  /** Its result may depend on the physical order of rows. */
  ORDERED,
  /** It calls a function that returns rows. */
  ROWS,
  /** It has a text such as 'today', which PostgreSQL may read as a time of its own clock. */
  TIME_TEXT,
  /**
   * It needs its session: for an advisory lock, a notification, {@code currval} or {@code SKIP
   * LOCKED}.
   */
  SESSION,
  /** It calls {@code currval} or {@code lastval}. */
  RECALLS,
  /**
   * It runs a block that catches errors, after which the engine forgets the tables that the block
   * has read.
   */
  CATCHES,
  /** It locks rows with {@code FOR UPDATE} or the like. */
  LOCKS,
  /** It is {@code LOCK TABLE}. */
  LOCKS_TABLE,
  /** It skips locked rows. */
  SKIPS,
  /** It calls a function that leaves statements to the session; see {@link FunctionBodies}. */
  EXECUTES_LATER,
  /** Its text tells how many values it draws, so they can be passed as parameters. */
  COUNTED
}
