package dev.lockstep.protocol.client;

import java.util.ArrayDeque;

/**
 * Calls that are executed in the order in which they were made: what an application knows as a
 * session. Lanes share one session with the group, see {@link Bundler}. Made on any thread; used on
 * the bundler's.
 */
public final class Lane {
  /** Of the session that it has for itself, if it comes to need one. */
  final long handle;

  /** Ordered calls that were not sent, or are to be sent again, by their numbers. */
  final ArrayDeque<Invocation> waiting = new ArrayDeque<>(0);

  /** What sends in its own session; null as long as it shares. */
  Carrier own;

  /** It stands among the lanes of its carrier. */
  boolean inLine;

  /** The last request with an ordered call of it in the shared session, or -1. */
  long lastShared = -1;

  /** Calls of any kind whose callers were not told yet. */
  int unended;

  /**
   * @param handle that no other lane has, and not the one that all share
   */
  public Lane(long handle) {
    this.handle = handle;
  }

  /** Of the session that it has for itself, if it comes to need one. */
  public long handle() {
    return handle;
  }
}
