package dev.lockstep.replica.clients;

import dev.lockstep.protocol.message.ClientId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the direct queries in a replica, from the connection that brought one to its reply.
 * Thread-safe.
 */
@NullMarked
final class DirectQuerySlots {
  /** Queries of one identity that may wait; they bound the answers that it has in memory too. */
  static final int MAX_PER_CLIENT = 16;

  /** With so many queries of all clients waiting, only short first queries are admitted. */
  static final int MAX_TOTAL = 512;

  static final int SHORT_BYTES = 1 << 10;

  private final Map<ClientId, Integer> waiting = new HashMap<>();

  /** Without the queries of peers. */
  private int total;

  /** Returns false if the query must be turned away. Otherwise a {@link #release} is due. */
  synchronized boolean take(ClientId client, int queryBytes) {
    int own = waiting.getOrDefault(client, 0);
    // Throttled queries keep their slots, so a few identities could otherwise starve all others.
    boolean skipsTotal =
        DirectQueryServer.isPeer(client) || (own == 0 && queryBytes <= SHORT_BYTES);
    if (own >= MAX_PER_CLIENT || (total >= MAX_TOTAL && !skipsTotal)) {
      return false;
    }
    waiting.put(client, own + 1);
    total += DirectQueryServer.isPeer(client) ? 0 : 1;
    return true;
  }

  synchronized void release(ClientId client) {
    waiting.computeIfPresent(client, (any, count) -> count == 1 ? null : count - 1);
    total -= DirectQueryServer.isPeer(client) ? 0 : 1;
  }
}
