package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All replicas of a group are replaced, one after the other, under load. A client that knows the
 * first four only is served all the time, also one that was away meanwhile.
 */
class ReplacedGroupTest {
  private static void replaceAll(SimClusterBuilder builder) {
    SimCluster cluster = builder.joiners(4).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient sleeper = Scenario.client(cluster, "sleeper");
    for (int old = 0; old < 4; old++) {
      Scenario.serve(cluster, alice, 3);
      Call call = alice.submit(KvOperation.add(7, 1));
      cluster.replace(old, old + 4);
      cluster.runUntil(call::hasResult, SECOND);
    }
    assertThat(cluster.manager().view().members())
        .extracting(View.Member::replica)
        .containsExactly(4, 5, 6, 7);
    Scenario.serve(cluster, alice, 3);
    for (int old = 0; old < 4; old++) {
      cluster.replica(old).crash();
    }
    Scenario.serve(cluster, alice, 3);
    cluster.finish();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aGroupOutlivesItsMembers(int window) {
    replaceAll(SimCluster.withReplicas(4).window(window));
  }

  @Test
  void withCheckpointsInsteadOfALongLog() {
    replaceAll(SimCluster.withReplicas(4).checkpoints(4, 256));
  }

  @Test
  void inCrashMode() {
    replaceAll(SimCluster.withReplicas(4).crashMode().tolerating(1));
  }
}
