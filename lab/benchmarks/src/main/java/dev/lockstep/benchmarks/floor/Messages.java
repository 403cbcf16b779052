package dev.lockstep.benchmarks.floor;

/** The first byte of every message to a replica. A reply is the call's number and the result. */
public final class Messages {
  /** Says who calls: its number (4 bytes). */
  public static final byte CLIENT = 0;

  /** An operation: the call's number (8 bytes), then its bytes. */
  public static final byte REQUEST = 1;

  /** Says which replica calls: its number (4 bytes). */
  static final byte REPLICA = 2;

  /**
   * The leader's batch: its instance (8 bytes), then for each request its client (4), the call's
   * number (8) and the digest (32).
   */
  static final byte PROPOSE = 3;

  /** A vote of the first round: instance (8 bytes), digest of the batch (32). */
  static final byte WRITE = 4;

  /** A vote of the second round: as the first. */
  static final byte ACCEPT = 5;

  private Messages() {}
}
