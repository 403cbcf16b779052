package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.requests.RequestPool;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds clients that claim answers which nobody can have given, since this replica leads and did
 * not propose the request: they have more under way than they may.
 *
 * <p>To a leader that was deposed and does not know it, correct clients look the same. So a first
 * claim is only noted, and the client is disbelieved when an instance that was begun after it is
 * decided in the same regency.
 */
final class InventedAnswers {
  /** Clients that are remembered; then it begins anew. */
  private static final int MOST = 4096;

  private final DecisionLog log;
  private final Window window;
  private final Regency regency;
  private final RequestPool pool;

  /** The highest instance that had begun at each one's first claim in {@link #ofRegency}. */
  private final Map<ClientId, Long> doubted = new HashMap<>();

  private long ofRegency;

  InventedAnswers(DecisionLog log, Window window, Regency regency, RequestPool pool) {
    this.log = log;
    this.window = window;
    this.regency = regency;
    this.pool = pool;
  }

  /** Whether the request is to be refused for what comes with it. */
  boolean isInvented(ClientId client, Message.ClientRequest message) {
    if (!regency.isSynced()
        || !regency.isLeader()
        || log.last() < regency.selection().horizon()
        || !pool.isUnproposed(client, message.request().session(), message.answered())) {
      return false;
    }
    if (ofRegency != regency.installed() || doubted.size() > MOST) {
      ofRegency = regency.installed();
      doubted.clear();
    }
    long begun = doubted.computeIfAbsent(client, any -> Math.max(log.last(), window.highest()));
    return log.last() > begun && log.certificateOrNull(log.last()).regency() == ofRegency;
  }
}
