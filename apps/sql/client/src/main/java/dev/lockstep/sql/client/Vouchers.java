package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlVoucher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What replicas say who have done the steps of a transaction ahead of the order. The group wants
 * f+1 of them before it does steps that may take long. One thread at a time, but for {@link #take}.
 */
final class Vouchers {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final ReplicatedSqlClient client;
  private final Map<Integer, SessionMessage.Voucher> heard = new ConcurrentHashMap<>();
  private Map<Integer, byte[]> given = Map.of();

  Vouchers(ReplicatedSqlClient client) {
    this.client = client;
  }

  /** A replica vouches for what it has done. The network's thread. */
  void take(int replica, SessionMessage.Voucher voucher) {
    heard.put(replica, voucher);
  }

  /** The transaction is another one now. */
  void forget() {
    heard.clear();
    given = Map.of();
  }

  /** Signatures by replica: none before any were gathered. */
  Map<Integer, byte[]> given() {
    return given;
  }

  /** Whether a correct replica could not do the steps because of another transaction. */
  boolean metConflict(int attempt) {
    return heard.values().stream()
            .filter(each ->
                each.attempt() == attempt && Arrays.equals(each.digest(), SqlVoucher.abstention()))
            .count()
        > client.faults();
  }

  /** Whether the replicas that were heard have all done the steps, and no f+1 of them agree. */
  boolean allDiffer(int attempt) {
    Map<ByteBuffer, List<Integer>> replicas = byDigest(attempt);
    return replicas.size() > client.faults() + 1
        && !replicas.containsKey(ByteBuffer.wrap(SqlVoucher.abstention()))
        && agreeing(attempt).isEmpty();
  }

  /** At least f+1 replicas that say the same, or none. */
  List<Integer> agreeing(int attempt) {
    return byDigest(attempt).values().stream()
        .filter(same -> same.size() > client.faults())
        .findAny()
        .orElse(List.of());
  }

  private Map<ByteBuffer, List<Integer>> byDigest(int attempt) {
    Map<ByteBuffer, List<Integer>> replicas = new HashMap<>();
    heard.forEach((replica, each) -> {
      if (each.attempt() == attempt) {
        replicas
            .computeIfAbsent(ByteBuffer.wrap(each.digest()), any -> new ArrayList<>())
            .add(replica);
      }
    });
    return replicas;
  }

  /**
   * Asks replicas, which were sent the steps of a transaction, until enough of them vouch for what
   * the client saw; one more than the last time, which was not enough.
   *
   * @param passOn sends the steps that they lack
   * @return false if too few can do them in time, or they come to something else
   */
  boolean gather(
      long transaction,
      int attempt,
      List<SqlCommand.Claim> claims,
      Runnable passOn,
      long deadline) {
    byte[] digest = SqlVoucher.digest(transaction, claims);
    int wanted = Math.max(client.faults(), given.size()) + 1;
    for (long pause = PAUSE_NANOS; ; pause = Math.min(PAUSE_NANOS_MAX, 2 * pause)) {
      passOn.run();
      Map<Integer, byte[]> equal = new TreeMap<>();
      int others = 0;
      for (Map.Entry<Integer, SessionMessage.Voucher> each : heard.entrySet()) {
        if (Arrays.equals(each.getValue().digest(), digest)) {
          equal.put(each.getKey(), each.getValue().signature());
        } else if (each.getValue().attempt() == attempt) {
          others++;
        }
      }
      if (equal.size() >= wanted) {
        given = equal;
        return true;
      }
      if (client.all().size() - others < wanted
          || metConflict(attempt)
          || System.nanoTime() - deadline > 0) {
        return false;
      }
      List<Integer> silent =
          client.all().stream().filter(replica -> !equal.containsKey(replica)).toList();
      client.links().send(silent, new SessionMessage.Vouch(transaction, attempt, claims.size()));
      LockSupport.parkNanos(pause);
    }
  }
}
