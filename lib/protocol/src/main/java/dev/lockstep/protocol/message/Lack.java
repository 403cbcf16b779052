package dev.lockstep.protocol.message;

/**
 * For how long the sender of a MISSING has lacked the requests, and so what it wants (RULES 13).
 */
public enum Lack {
  /** For a part of a timeout: it asks the leader for their bodies. */
  ASKING,
  /** For longer than a timeout: it complains to all. */
  OVERDUE,
  /**
   * For longer than a message takes: the leader is to know whom its proposal waits for. From the
   * leader, it asks for the next requests of the same client (RULES 55).
   */
  LATE
}
