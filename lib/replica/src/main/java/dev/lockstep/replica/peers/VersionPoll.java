package dev.lockstep.replica.peers;

import dev.lockstep.network.wire.VersionsQuery;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.execution.ServiceVersions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Asks the peers whether a version is in force that this replica's code lacks, and stops the
 * replica if a correct one says so (RULES 49). The view alone cannot tell, because the migration
 * may have failed. On the protocol loop.
 */
@NullMarked
public final class VersionPoll {
  private final ServiceVersions versions;
  private final BiFunction<Integer, byte[], CompletableFuture<byte[]>> peers;
  private final Map<Integer, CompletableFuture<byte[]>> asked = new HashMap<>();

  /** The version in force at each peer, by its last answer. */
  private final Map<Integer, Integer> inForce = new HashMap<>();

  public VersionPoll(
      ServiceVersions versions, BiFunction<Integer, byte[], CompletableFuture<byte[]>> peers) {
    this.versions = versions;
    this.peers = peers;
  }

  /** Called once a second. */
  public void look(View newest, List<Integer> connected) {
    if (!versions.mayLack(newest)) {
      return;
    }
    for (int peer : connected) {
      CompletableFuture<byte[]> last = asked.get(peer);
      if (last != null && last.isDone() && !last.isCompletedExceptionally()) {
        VersionsQuery.decode(last.join()).ifPresent(answer -> inForce.put(peer, answer.inForce()));
      }
      if (last == null || last.isDone()) {
        asked.put(peer, peers.apply(peer, VersionsQuery.QUESTION.array()));
      }
    }
    long reached =
        new QuorumSystem(newest, QuorumRule.STANDARD)
            .reachedByOneCorrect(id -> inForce.getOrDefault(id, 0));
    versions.requireInForce(newest, (int) reached);
  }
}
