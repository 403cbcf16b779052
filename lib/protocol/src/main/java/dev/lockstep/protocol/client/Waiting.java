package dev.lockstep.protocol.client;

/** Calls that wait to be sent, and have one turn together: a session's reads, or its others. */
abstract class Waiting {
  /** It stands among those that the bundler serves in turn. */
  boolean inLine;

  /** The call whose turn it is, or null. */
  abstract Invocation firstOrNull();

  /** The {@linkplain #firstOrNull first} is sent. */
  abstract void removeFirst();

  /** Whose they are. */
  abstract Carrier carrier();
}
