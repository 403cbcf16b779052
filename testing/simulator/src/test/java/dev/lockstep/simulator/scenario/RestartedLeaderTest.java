package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/**
 * Trace F31, crash mode with three replicas A, B, C. A votes for a value at t, and nobody hears of
 * it. B leads regency 1, frees t by its own word and that of C, proposes another value and votes
 * for it; nobody hears of that either. B starts again. If it now began its regency once more, by
 * the word of A and C, these two would decide A's value in the regency in which B has voted for its
 * own, and the next leader could not tell which of the two was decided.
 */
class RestartedLeaderTest {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;

  @Test
  void aLeaderThatStartsAgainDoesNotBeginItsRegencyAgain() {
    SimCluster cluster = SimCluster.withReplicas(3).crashMode().start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    final long t = cluster.replica(A).lastDelivered() + 1;
    cluster.drop(m -> m.isFrom(A) && (m.isTo(B) || m.isTo(C)));
    cluster.drop(m ->
        m.isFrom(B)
            && (m.instance() >= t || m.is(Message.Sync.class) || m.is(Message.Status.class)));
    Call write = alice.submit(KvOperation.put(1, 5));
    cluster.runUntil(() -> cluster.replica(B).regency() == 1 && cluster.replica(B).isSynced());
    cluster.runFor(10_000);
    assertThat(cluster.replica(C).isSynced()).isFalse();
    cluster.replica(B).crash();
    cluster.heal();
    cluster.runUntil(() -> cluster.replica(A).regency() == 1);
    // That it does not want to lead any more comes late.
    var late =
        cluster.hold(m -> m.isFrom(B) && (m.is(Message.Stop.class) || m.is(Message.Status.class)));
    cluster.replica(B).restart();
    cluster.runFor(20_000);
    late.release();
    cluster.runUntil(write::hasResult, 10 * SECOND);
    cluster.finish();
  }
}
