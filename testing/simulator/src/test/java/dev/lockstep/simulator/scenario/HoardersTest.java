package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.simulator.adversary.client.ClientHoard;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faulty clients fill the room of all followers (RULES 65). */
@Tag("integration")
class HoardersTest {
  private static final long SECOND = 1_000_000;

  private static Limits withLittleRoom(Limits usual) {
    return new Limits(
        64,
        2_048,
        1_024,
        8,
        4_096,
        4,
        1_024,
        usual.replyCacheBytes(),
        usual.sessionTimeoutMicros(),
        usual.openBoundMicros(),
        usual.clockBoundMicros(),
        usual.authentication());
  }

  @Test
  void theyKeepNobodyOutAndBuyASilentLeaderNoTime() {
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .unsigned()
            .inMemory()
            .timing(Timing.defaults())
            .limits(HoardersTest::withLittleRoom)
            .start();
    ScriptedClient alice = cluster.client("alice");
    cluster.runUntil(alice::hasSession);
    for (int i = 0; i < 16; i++) {
      cluster.byzantineClient(new ClientHoard());
    }
    cluster.runFor(2 * SECOND);
    assertThat(cluster.count(Event.REQUESTS_FULL)).isPositive();

    cluster.runUntil(alice.submit(KvOperation.add(1, 1).padded(900, 0))::isDone, SECOND / 10);
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).isZero();

    cluster.replica(0).pause();
    alice.submit(KvOperation.add(1, 1));
    cluster.runUntil(() -> cluster.replica(1).regency() > 0, SECOND);
  }
}
