package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.machine.Machine;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.ScriptedReplica;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;

/** Trace F112. A migration fails, and a replica returns with code in which it would succeed. */
class CorrectedCodeTest {
  // The service's migration to version 2 fails with one seed in three.
  private static final int FAILING = 1;

  private SimCluster cluster;
  private ScriptedClient alice;

  @Test
  void itTakesAStateInPlaceOfTheSwitch() {
    missTheSwitch(SimCluster.withReplicas(4));
    cluster.finish();
  }

  @Test
  void itDivergesIfItExecutesTheSwitch() {
    assertThatThrownBy(() ->
            missTheSwitch(
                SimCluster.withReplicas(4).variant(Broken.mutant("corrected-code-replays"))))
        .hasMessageContaining("I8");
  }

  /**
   * Otherwise it would vote again on what its own log has decided, or take itself for an old copy.
   */
  @Test
  void itsVotesOnTheDecisionsThatItSkipsStillCount() {
    start(SimCluster.withReplicas(3).crashMode().window(1));
    long first = cluster.change(CorrectedCodeTest::theSwitch).firstInstance();
    ScriptedReplica replica = cluster.replica(1);
    alice.submit(KvOperation.add(0, 1));
    cluster.runUntil(() -> replica.lastDelivered() >= first);
    cluster.runFor(100); // its log has the decision, and its checkpoint is not done
    replica.crash();

    returnWithCorrectedCode(replica);
    assertThat(replica.count(Event.OLD_COPY)).isZero();
    cluster.finish();
  }

  private void start(SimClusterBuilder group) {
    cluster = group.seed(FAILING).joiners(1).batchOf(1).checkpoints(200, 256).start();
    alice = Scenario.client(cluster, "alice");
    cluster.change(now -> now.withRules(RulesVersion.FIFTH));
  }

  private static ViewChange theSwitch(ViewChange now) {
    return now.withServiceVersion(2).withCodeVersion(Machine.CODE);
  }

  private void missTheSwitch(SimClusterBuilder group) {
    start(group);
    ScriptedReplica replica = cluster.replica(1);
    replica.crash();
    cluster.change(CorrectedCodeTest::theSwitch);
    returnWithCorrectedCode(replica);
  }

  private void returnWithCorrectedCode(ScriptedReplica replica) {
    Scenario.serve(cluster, alice, 5);
    assertThat(cluster.happened("migration-failed")).isPositive();
    replica.deploy(1, Machine.CODE + 1);
    replica.restart();
    Scenario.serve(cluster, alice, 10);
    cluster.runUntil(() -> replica.count(Event.TRANSFER_DONE) > 0, 10 * SECOND);
    Scenario.settle(cluster);
    assertThat(replica.lastDelivered()).isEqualTo(Scenario.last(cluster));
  }
}
