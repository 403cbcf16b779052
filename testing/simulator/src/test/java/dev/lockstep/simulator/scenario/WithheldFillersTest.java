package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** Trace F60. The group is idle, and its leader proposes no empty batch for a pending view. */
class WithheldFillersTest {
  @Test
  void leaderThatHoldsUpAViewIsReplaced() {
    assertThat(viewTakesEffect(Variant.standard())).isTrue();
  }

  @Test
  void viewWouldWaitForEverIfEachStatusRestartedTheTimer() {
    assertThat(viewTakesEffect(Broken.mutant("status-resets-filler-timer"))).isFalse();
  }

  private static boolean viewTakesEffect(Variant variant) {
    SimCluster cluster =
        SimCluster.withReplicas(4).window(8).joiners(1).puppet(0).variant(variant).start();
    cluster
        .puppet(0)
        .lets(said ->
            !(said.message() instanceof Message.Propose propose
                && propose.batch().references().isEmpty()));
    SimManager manager = cluster.manager();
    cluster.runFor(SECOND);

    manager.ask(ViewChange.of(cluster.view()).withLeader(2), 0, 1);
    cluster.runFor(5 * SECOND);

    assertThat(manager.answerOrNull().isDone()).isTrue();
    return cluster.replica(1).lastDelivered() >= manager.answerOrNull().firstInstance() - 1;
  }
}
