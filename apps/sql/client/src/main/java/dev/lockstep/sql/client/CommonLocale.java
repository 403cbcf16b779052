package dev.lockstep.sql.client;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Finds the locale that all replicas but f have, with their signatures. */
@NullMarked
final class CommonLocale {
  /** How long replicas are waited for once all but f agree. */
  private static final long STRAGGLERS_MILLIS = 2_000;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int SIGNATURE_BYTES_MAX = 256;

  private final ReplicatedSqlClient client;
  private final Map<Integer, CompletableFuture<byte[]>> asked = new TreeMap<>();

  CommonLocale(ReplicatedSqlClient client) {
    this.client = client;
    client.all().forEach(this::ask);
  }

  private void ask(int replica) {
    asked.put(
        replica, client.group().askOne(replica, new byte[SqlCommand.RecordLocale.QUERY_BYTES]));
  }

  /**
   * Waits for enough equal answers, and shortly for the others, since one of the first may be
   * false.
   */
  SqlCommand.RecordLocale await(long deadline) throws SQLException {
    int enough = client.all().size() - client.faults();
    long until = deadline;
    while (true) {
      Map<Integer, byte[]> answers = answers();
      Optional<SqlCommand.RecordLocale> common =
          byDigest(answers).entrySet().stream()
              .filter(each -> each.getValue().size() >= enough)
              .findAny()
              .map(each -> new SqlCommand.RecordLocale(each.getKey().array(), each.getValue()));
      if (common.isPresent()) {
        until =
            Math.min(until, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STRAGGLERS_MILLIS));
      }
      if (answers.size() == asked.size() || System.nanoTime() - until > 0) {
        return common.orElseThrow(() ->
            SqlErrors.exception(
                "55000",
                enough
                    + " replicas must run this release with the same locale, but those that agree are "
                    + byDigest(answers).values().stream().map(Map::keySet).toList()));
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** The replicas that have answered as those of an earlier release do. */
  List<Integer> earlier() {
    return answers().entrySet().stream()
        .filter(each -> each.getValue().length == 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Asks those again that could not be reached. */
  private Map<Integer, byte[]> answers() {
    Map<Integer, byte[]> answers = new TreeMap<>();
    Map.copyOf(asked)
        .forEach((replica, answer) -> {
          if (answer.isCompletedExceptionally()) {
            ask(replica);
          } else if (answer.isDone() && !answer.isCompletedExceptionally()) {
            answers.put(replica, answer.join());
          }
        });
    return answers;
  }

  private static Map<ByteBuffer, Map<Integer, byte[]>> byDigest(Map<Integer, byte[]> answers) {
    Map<ByteBuffer, Map<Integer, byte[]>> signatures = new LinkedHashMap<>();
    for (Map.Entry<Integer, byte[]> each : answers.entrySet()) {
      try {
        ByteReader in = new ByteReader(each.getValue());
        ByteBuffer digest = ByteBuffer.wrap(in.bytes(ResultHash.BYTES));
        byte[] signature = in.bytes(SIGNATURE_BYTES_MAX);
        signatures.computeIfAbsent(digest, any -> new TreeMap<>()).put(each.getKey(), signature);
      } catch (RefusedException malformed) {
        continue;
      }
    }
    return signatures;
  }
}
