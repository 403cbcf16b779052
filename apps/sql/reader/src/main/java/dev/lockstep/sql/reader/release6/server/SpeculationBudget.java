package dev.lockstep.sql.reader.release6.server;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * How much memory the steps may take that were sent ahead of the order: one client may have half of
 * what all together may. Safe for any number of threads.
 */
final class SpeculationBudget {

  private final long bytesMax;
  private final Map<UUID, Long> byClient = new HashMap<>();
  private long bytes;

  SpeculationBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** A quarter of what this process may have. */
  static SpeculationBudget ofThisProcess() {
    return new SpeculationBudget(Runtime.getRuntime().maxMemory() / 4);
  }

  synchronized void give(UUID client, long less) {
    bytes -= less;
    byClient.computeIfPresent(client, (key, had) -> had == less ? null : had - less);
  }
}
