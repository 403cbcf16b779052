package dev.lockstep.sql.client;

/** Who does the steps of a transaction before it is committed. */
public enum SqlVariant {
  /** The master only; the others do them when the commit is ordered. */
  STANDARD,
  /**
   * All replicas: the others do steps, some at a time, once the master has done them, so that
   * little is left to do when the commit is ordered.
   */
  OPTIMISED
}
