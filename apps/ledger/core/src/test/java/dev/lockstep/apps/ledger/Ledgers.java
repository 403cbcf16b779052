package dev.lockstep.apps.ledger;

import dev.lockstep.protocol.view.View;
import dev.lockstep.testkit.LocalCluster;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Steps that tests of a running ledger share. */
public final class Ledgers {
  private Ledgers() {}

  static void growTo(LedgerClient client, long size) {
    for (long left = size - client.size(); left > 0; left -= 1000) {
      LongStream.range(0, Math.min(left, 1000))
          .mapToObj(i -> client.callAsync(Tally.bytes("command " + i)))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Replaces a member with a new replica, and returns that one's id. */
  public static int replace(LocalCluster<?> cluster, int old) throws Exception {
    View.Member joiner = cluster.join();
    cluster.manager().change(now -> now.withLearner(joiner), 200);
    cluster.manager().awaitReady(joiner.replica(), 200);
    cluster.manager().change(now -> now.withMember(joiner).without(old), 200);
    return joiner.replica();
  }
}
