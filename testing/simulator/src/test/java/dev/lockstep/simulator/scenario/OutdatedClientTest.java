package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** Trace F64: a client that knows only a past view does not hold the group up. */
class OutdatedClientTest {
  @Test
  void itFindsTheMembersBeforeAnybodyTimesOut() {
    SimCluster cluster =
        SimCluster.withReplicas(4).unsigned().joiners(3).timing(Timing.defaults()).start();
    for (int old = 1; old < 4; old++) {
      cluster.replace(old, old + 3);
    }
    cluster.change(view -> view.withLeader(0));
    for (int old = 1; old < 4; old++) {
      cluster.isolate(old);
    }
    long start = cluster.now();
    cluster.runUntil(cluster.client("alice").submit(KvOperation.put(1, 5))::hasResult);
    assertThat(cluster.now() - start).isLessThan(Timing.defaults().requestTimeout() / 2);
  }
}
