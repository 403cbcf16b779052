package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.adversary.catalogue.Adversaries;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A laggard takes a liar's rolling checkpoint, one of whose old segments may have an extra entry.
 * It drops that segment before it compares its state, so no manifest shows the entry.
 */
class ForgedSegmentsTest {
  private static final int LIAR = 1;
  private static final int LAGGARD = 3;

  /** The number of operations decides which forgery the liar offers. */
  private static void transferAfter(int operations, Variant variant) {
    ReplicaConfig.Budgets usual = ReplicaConfig.Budgets.defaults();
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .withStore()
            .checkpoints(12, 64)
            .variant(variant)
            .budgets(
                new ReplicaConfig.Budgets(
                    usual.peerRequests(), usual.peerBytes(), 1, usual.transferBytes()))
            .behaves(LIAR, Adversaries.create(Adversaries.FORGED_SEGMENTS))
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    MessageRule cut = cluster.isolate(LAGGARD);
    Scenario.serve(cluster, alice, operations);
    cut.stop();
    MessageRule onlyTheLiar =
        cluster.drop(
            said -> said.is(Message.Offers.class) && said.isTo(LAGGARD) && !said.isFrom(LIAR));
    cluster.runFor(SECOND);
    onlyTheLiar.stop();
    cluster.runUntil(() -> cluster.replica(LAGGARD).count(Event.TRANSFER_DONE) > 0, 60 * SECOND);
    Scenario.serve(cluster, alice, 5);
    Scenario.settle(cluster);
    cluster.finish();
  }

  private static void transferWithEachForgery(Variant variant, int runs) {
    for (int run = 0; run < runs; run++) {
      transferAfter(46 + 12 * run, variant);
    }
  }

  @Test
  @Tag("slow")
  void noForgeryReachesAVerifiedState() {
    transferWithEachForgery(Variant.standard(), 16);
  }

  @Test
  void oneDoesIfSlicesAreNotAuthoritative() {
    assertThatThrownBy(() -> transferWithEachForgery(Broken.mutant("slice-not-authoritative"), 8))
        .isInstanceOf(Violation.class)
        .hasMessageMatching("I(8|15): .*");
  }
}
