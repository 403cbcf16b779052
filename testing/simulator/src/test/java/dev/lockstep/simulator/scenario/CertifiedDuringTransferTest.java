package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.adversary.transfer.OmittedView;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** A view is certified between the check of a foreign state and its adoption. */
class CertifiedDuringTransferTest {
  private static final int D = 1;
  private static final int B = 6;

  @Test
  void certificateThatArrivesDuringTheTransferDoesNotCrashTheReplica() {
    Budgets some = Budgets.defaults();
    SimCluster cluster =
        SimCluster.withReplicas(7)
            .window(8)
            .joiners(1)
            .checkpoints(4, 256)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .behaves(B, new OmittedView())
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.manager();
    cluster.runFor(50_000);
    cluster.replica(D).crash();
    Scenario.serve(cluster, alice, 30);
    Scenario.settle(cluster);
    // Only so that the liar's honest core takes checkpoints in which the view is pending.
    cluster.drop(m -> m.message() instanceof Message.Status said && said.othersLearnUntil() > 0);
    long c = Scenario.last(cluster) + 1;
    MessageRule late = cluster.drop(m -> m.isTo(B) && m.instance() >= c);
    cluster.change(now -> now.withLeader(2));
    cluster.runFor(SECOND / 5);
    late.stop();
    cluster.runFor(2 * SECOND);

    MessageRule views = cluster.drop(m -> m.isTo(D) && m.is(Message.Views.class));
    MessageRule offers = cluster.drop(m -> m.isTo(D) && !m.isFrom(B) && m.is(Message.Offers.class));
    cluster.replica(D).restart();
    cluster.runUntil(() -> cluster.replica(D).describe().contains("transfer CONTENT"), 20 * SECOND);
    MessageRule pieces = cluster.hold(m -> m.isTo(D) && m.is(Message.Piece.class));
    views.stop();
    cluster.inject(B, D, views.taken().get(0).message());
    cluster.runFor(2_000);
    pieces.release();
    pieces.stop();
    offers.stop();

    Scenario.serve(cluster, alice, 10);
    cluster.runUntilDelivered(Scenario.last(cluster));
  }
}
