package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** RULES 24: what a group says that has nothing to do. */
class IdleGroupTest {
  @Test
  void aThirdOfItsStatusAndOneProbePerSecond() {
    SimCluster cluster = SimCluster.withReplicas(4).timing(Timing.defaults()).start();
    cluster.runUntil(cluster.client("alice").submit(KvOperation.add(1, 1))::isDone);
    cluster.runFor(1_000_000);
    int before = cluster.sent(m -> true).size();
    int status = cluster.sent(m -> m.is(Message.Status.class)).size();
    cluster.runFor(30 * Timing.defaults().statusPeriod());
    assertThat(cluster.sent(m -> m.is(Message.Status.class))).hasSize(status + 10 * 4 * 3);
    assertThat(cluster.sent(m -> true)).hasSizeLessThanOrEqualTo(before + (10 + 2 * 3) * 4 * 3);
    cluster.finish();
  }
}
