package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.StepResult;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * How much memory the steps may take that were sent ahead of the order: one client may have half of
 * what all together may. Safe for any number of threads.
 */
public final class SpeculationBudget {
  static final StepResult.Failed NO_ROOM =
      new StepResult.Failed(
          "54000",
          "too many statements wait for their commits; make smaller transactions, or fewer at a time");

  private final long bytesMax;
  private final Map<UUID, Long> byClient = new HashMap<>();
  private long bytes;

  SpeculationBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** A quarter of what this process may have. */
  public static SpeculationBudget ofThisProcess() {
    return new SpeculationBudget(Runtime.getRuntime().maxMemory() / 4);
  }

  /** Whether a client may have more. */
  synchronized boolean hasRoom(UUID client, long more) {
    return bytes + more <= bytesMax && byClient.getOrDefault(client, 0L) + more <= bytesMax / 2;
  }

  synchronized void take(UUID client, long more) {
    bytes += more;
    byClient.merge(client, more, Long::sum);
  }

  synchronized void give(UUID client, long less) {
    bytes -= less;
    byClient.computeIfPresent(client, (key, had) -> had == less ? null : had - less);
  }

  synchronized long bytes() {
    return bytes;
  }
}
