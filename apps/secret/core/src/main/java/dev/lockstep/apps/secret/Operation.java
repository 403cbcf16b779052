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
  RESUMED;

  static final int FORMAT = 0x71;
}
