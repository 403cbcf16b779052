package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.adversary.transfer.OmittedView;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Trace F44: a state that leaves out a view must not erase the votes that were cast in it. */
class OmittedViewKeepsVotesTest {
  private static final int D = 1;
  private static final int B = 6;

  private int relayed;

  /** D is only offered checkpoints below t, as by answers that were made a moment earlier. */
  private void until(SimCluster cluster, MessageRule newest, long t, Event event) {
    for (int i = 0; i < 5_000 && cluster.replica(D).count(event) == 0; i++) {
      cluster.runFor(1_000);
      List<Envelope> taken = newest.taken();
      for (; relayed < taken.size(); relayed++) {
        Message.Offers o = (Message.Offers) taken.get(relayed).message();
        cluster.inject(
            taken.get(relayed).from(),
            D,
            new Message.Offers(
                o.offers().stream().filter(each -> each.instance() < t).toList(),
                o.first(),
                o.lastDelivered()));
      }
    }
  }

  @Test
  void replicaWritesOneValuePerInstanceAndRegency() {
    Budgets some = Budgets.defaults();
    SimCluster cluster =
        SimCluster.withReplicas(7)
            .window(8)
            .joiners(1)
            .checkpoints(2, 256)
            .unchecked()
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .behaves(B, new OmittedView(true))
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.manager();
    cluster.runFor(50_000);
    MessageRule uncertified =
        cluster.drop(m -> m.isTo(D) && (m.is(Message.Views.class) || m.is(Message.Certify.class)));
    long first = cluster.change(now -> now).firstInstance();
    Scenario.settle(cluster);
    long t = first + 7;
    cluster.drop(m -> m.isTo(D) && m.is(Message.Accept.class));
    cluster.drop(m -> m.isTo(D) && m.is(Message.Decision.class) && m.instance() >= t);
    MessageRule behind = cluster.drop(m -> m.isTo(D) && m.is(Message.Decision.class));
    MessageRule offers = cluster.drop(m -> m.isTo(D) && !m.isFrom(B) && m.is(Message.Offers.class));
    MessageRule newest =
        cluster.drop(m ->
            m.isTo(D)
                && m.message() instanceof Message.Offers o
                && o.offers().stream().anyMatch(each -> each.instance() >= t));
    Scenario.serve(cluster, alice, (int) (first + 8 - Scenario.last(cluster)));
    assertThat(cluster.sent(Scenario.write(t, 0).and(m -> m.isFrom(D)))).as("D wrote").isNotEmpty();
    Batch.Header h = Scenario.proposal(cluster.sent(), t, 0).batch().header();
    cluster.drop(m ->
        m.isTo(D) && m.message() instanceof Message.Propose p && !p.batch().references().isEmpty());
    until(cluster, newest, t, Event.TRANSFER_INSTALLED);
    uncertified.stop();
    behind.stop();
    offers.stop();
    until(cluster, newest, t, Event.TRANSFER_DONE);
    assertThat(cluster.replica(D).count(Event.TRANSFER_DONE)).isPositive();
    assertThat(cluster.replica(D).lastDelivered()).as("D is below t").isLessThan(t);

    // The second of f = 2 faulty replicas: the leader equivocates.
    Batch rival =
        new Batch(
            new Batch.Header(h.view(), t, cluster.wallClock(), h.nonceSeed(), 0, h.ancestor()),
            List.of());
    cluster.inject(0, D, new Message.Propose(t, 0, rival, List.of()));
    cluster.runFor(20_000);

    assertThat(
            cluster.sent(Scenario.write(t, 0).and(m -> m.isFrom(D))).stream()
                .map(m -> ((Message.Write) m.message()).digest())
                .distinct())
        .as("values that D wrote at one instance in regency 0")
        .hasSize(1);
  }
}
