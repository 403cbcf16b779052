package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/**
 * Trace F36, crash mode. B installs regency 1 last, when the STOPDATA of A and C are waiting. If it
 * sent its SYNC before its own promise is durable, a power cut would make it forget that it led,
 * and it would start the regency a second time.
 */
class SyncBeforePromiseTest {
  private static final int B = 1;

  @Test
  void leaderThatLosesPowerStartsItsRegencyOnce() {
    SimCluster cluster = SimCluster.withReplicas(3).crashMode().fsync(5_000).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    alice.cannotReach(B);
    cluster.drop(m -> Scenario.asksFor(m) > 1);
    cluster.drop(m -> m.is(Message.Propose.class) && Scenario.regency(m) == 0);
    cluster.drop(Scenario.sync(1));
    cluster.drop(m -> m.isTo(B) && (m.is(Message.Forwarded.class) || m.is(Message.Vouched.class)));
    MessageRule late = cluster.hold(m -> m.isTo(B) && Scenario.asksFor(m) == 1);
    final Call write = alice.submit(KvOperation.put(1, 5));
    cluster.runUntil(() -> cluster.sent(Scenario.stopData(1)).size() >= 2, 10 * SECOND);
    cluster.runFor(2_000);

    late.release();
    cluster.runFor(1_000);
    assertThat(cluster.replica(B).regency()).isEqualTo(1);
    boolean syncedBefore = cluster.replica(B).isSynced();
    cluster.replica(B).cutPowerLosingUnsynced();
    cluster.replica(B).restart();
    cluster.runFor(SECOND);

    assertThat(syncedBefore && cluster.replica(B).isSynced()).as("started twice").isFalse();
    cluster.heal();
    cluster.runUntil(write::hasResult, 10 * SECOND);
    cluster.finish();
  }
}
