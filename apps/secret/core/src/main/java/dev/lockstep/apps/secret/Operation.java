package dev.lockstep.apps.secret;

import org.jspecify.annotations.NullMarked;

/**
 * The operations, by their number in a command. Each has a text name first. Each reply begins with
 * a flag, and then has its results, or else the number of a {@link SecretException.Reason}.
 */
@NullMarked
enum Operation {
  /** i64 new version, the {@link Envelope}, the clients that become readers. */
  PUT,
  /** bytes one-time key. Answers the {@link SecretInfo}, the writer and the {@link Envelope}. */
  READ,
  DELETE,
  /** A client, a flag: whether it becomes an owner. */
  GRANT,
  /** A client. */
  REVOKE,
  /** No name; bytes generation, bytes the managers' approval. Answers whether that was valid. */
  RESUME,

  /** Answers the {@link SecretInfo}, also of a deleted secret. */
  DESCRIBE,
  /** The name is the last one of the page before. Answers some {@link SecretInfo}s. */
  LIST,
  /** i64 number of the first event. Answers some {@link Event}s. */
  HISTORY,

  /** No name. Answers the generation of the last {@link #RESUME}, as bytes. */
  RESUMED,
  /**
   * From here on, version 2. A flag: whether it is a reshare. A flag: whether the threshold may
   * fall. A flag: whether the value was never written before. Then as {@link #PUT}.
   */
  WRITE,
  /** A {@link SecretDecision}, bytes the managers' approval. Answers whether that was valid. */
  DECIDE,
  /** No name. Answers the {@link CreationRules}. */
  RULES,
  /** As {@link #HISTORY}, which shows the kinds of version 2 as their nearest in version 1. */
  EVENTS,
  /** i64 ignored. Answers the {@link Event}s of all refused reads. */
  REFUSALS,
  /** i64 ignored. Answers a page with the {@link Event} that created the secret. */
  CREATION,
  /** As {@link #LIST}, with the {@link Protection} after each {@link SecretInfo}. */
  PROTECTIONS;

  static final int FORMAT = 0x71;

  boolean isIn(int serviceVersion) {
    return compareTo(WRITE) < 0 || SecretRule.LATER_OPERATIONS.holdsUnder(serviceVersion);
  }

  boolean isOrdered() {
    return compareTo(DESCRIBE) < 0 || this == WRITE || this == DECIDE;
  }
}
