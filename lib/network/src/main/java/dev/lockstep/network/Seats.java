package dev.lockstep.network;

import dev.lockstep.protocol.message.ClientId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the connections of each client and of all. A seat is taken when a hello is accepted, and
 * given back when the connection ends. Safe for any thread.
 */
@NullMarked
final class Seats {
  private final NetworkLimits limits;
  private final Map<ClientId, Integer> byClient = new HashMap<>();
  private volatile int taken;

  Seats(NetworkLimits limits) {
    this.limits = limits;
  }

  int taken() {
    return taken;
  }

  synchronized boolean take(ClientId client) {
    int held = byClient.getOrDefault(client, 0);
    if (taken >= limits.connections() || held >= limits.connectionsPerClient()) {
      return false;
    }
    byClient.put(client, held + 1);
    taken++;
    return true;
  }

  synchronized void giveBack(ClientId client) {
    byClient.computeIfPresent(client, (id, held) -> held == 1 ? null : held - 1);
    taken--;
  }
}
