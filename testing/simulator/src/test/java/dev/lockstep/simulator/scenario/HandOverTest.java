package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** A leader that is about to stop has the next one take over: no client waits for a timeout. */
class HandOverTest {
  @Test
  void nobodyWaitsForATimeout() {
    SimCluster cluster = SimCluster.withReplicas(4).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    Scenario.serve(cluster, alice, 3);
    long regency = Scenario.regency(cluster);
    int leader = cluster.view().leader(regency);
    Call call = alice.submit(KvOperation.add(7, 1));
    cluster.replica(leader).handOver();
    cluster.runUntil(() -> Scenario.regency(cluster) > regency, TIMEOUT / 2);
    cluster.replica(leader).crash();
    cluster.runUntil(call::hasResult, TIMEOUT / 2);
    assertThat(Scenario.regency(cluster)).isEqualTo(regency + 1);
    cluster.replica(leader).restart();
    cluster.finish();
  }
}
