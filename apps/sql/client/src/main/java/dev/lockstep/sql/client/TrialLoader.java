package dev.lockstep.sql.client;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.TrialLoad;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** Has every replica load its present checkpoint into a scratch database, and waits for that. */
@NullMarked
final class TrialLoader {
  private static final long PAUSE_MILLIS = 200;
  private static final long ANSWER_SECONDS = 15;

  /** Once all but f have finished, the others get this long, or as long again. */
  private static final long STRAGGLERS_NANOS = TimeUnit.MINUTES.toNanos(1);

  private TrialLoader() {}

  static SortedMap<Integer, TrialLoad> run(ReplicatedSqlClient client) throws SQLException {
    byte[] query = ByteBuffer.allocate(Long.BYTES).putLong(client.newTransactionId()).array();
    SortedMap<Integer, TrialLoad> results = new TreeMap<>();
    Set<Integer> running = new HashSet<>(client.all());
    long began = System.nanoTime();
    long patience = 0;
    while (!running.isEmpty()
        && (running.size() > client.faults() || System.nanoTime() - began < patience)) {
      if (running.size() > client.faults()) {
        patience = 2 * (System.nanoTime() - began) + STRAGGLERS_NANOS;
      }
      Map<Integer, CompletableFuture<byte[]>> asked = new HashMap<>();
      running.forEach(replica -> asked.put(replica, client.group().askOne(replica, query)));
      try {
        Thread.sleep(PAUSE_MILLIS);
        for (Map.Entry<Integer, CompletableFuture<byte[]>> each : asked.entrySet()) {
          TrialLoad answer = await(each.getValue());
          if (answer.status() != TrialLoad.Status.RUNNING) {
            results.put(each.getKey(), answer);
            running.remove(each.getKey());
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw SqlErrors.exception("57014", "interrupted while checkpoints were loaded");
      }
    }
    running.forEach(replica ->
        results.put(
            replica,
            new TrialLoad(TrialLoad.Status.NOT_TRIED, "it takes far longer than the others")));
    return results;
  }

  private static TrialLoad await(CompletableFuture<byte[]> answer) throws InterruptedException {
    try {
      return TrialLoad.decode(answer.get(ANSWER_SECONDS, TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException | RefusedException e) {
      return new TrialLoad(TrialLoad.Status.NOT_TRIED, "it does not answer");
    }
  }
}
