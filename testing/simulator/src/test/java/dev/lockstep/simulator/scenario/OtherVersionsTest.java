package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.ScriptedReplica;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;

/** Trace F101. A replica without data has code that cannot execute all of the history. */
class OtherVersionsTest {
  // The service's migration to version 2 fails with one seed in three.
  private static final int FAILING = 1;
  private static final int SUCCEEDING = 2;

  private SimCluster cluster;

  @Test
  void itTakesAStateInPlaceOfTheVersionThatItHasDropped() {
    emptyAReplicaAfterASwitch(SimCluster.withReplicas(4).seed(SUCCEEDING), 2);
    assertThat(cluster.replica(1).lastDelivered()).isEqualTo(Scenario.last(cluster));
    cluster.finish();
  }

  @Test
  void itStopsIfItExecutesWhatAPeerStillServes() {
    assertThatThrownBy(() ->
            emptyAReplicaAfterASwitch(
                SimCluster.withReplicas(4)
                    .seed(SUCCEEDING)
                    .variant(Broken.mutant("old-history-executed")),
                2))
        .hasMessageContaining("needs version 1");
  }

  @Test
  void theOldCodeGetsPastAMigrationThatHasFailed() {
    emptyAReplicaAfterASwitch(SimCluster.withReplicas(4).seed(FAILING), 1);
    assertThat(cluster.replica(1).lastDelivered()).isEqualTo(Scenario.last(cluster));
    cluster.finish();
  }

  private void emptyAReplicaAfterASwitch(SimClusterBuilder group, int onlyVersion) {
    cluster = group.joiners(1).batchOf(1).checkpoints(20, 256).start();
    final ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.change(now -> now.withRules(RulesVersion.FOURTH));
    cluster.change(now -> now.withServiceVersion(2));
    Scenario.serve(cluster, alice, 15);
    ScriptedReplica replica = cluster.replica(1);
    replica.loseDisk();
    replica.deploy(onlyVersion, onlyVersion);
    replica.restart();
    Scenario.serve(cluster, alice, 40);
    cluster.runUntil(() -> replica.count(Event.TRANSFER_DONE) > 0, 10 * SECOND);
    Scenario.settle(cluster);
  }
}
