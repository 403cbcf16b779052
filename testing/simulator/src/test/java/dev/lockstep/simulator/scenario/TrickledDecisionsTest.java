package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.Puppet;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Trace F91. The liar D does not vote, so the group needs C, which is far behind. D has kept all
 * decisions, and gives them to C one at a time.
 */
class TrickledDecisionsTest {
  private static final int C = 2;
  private static final int D = 3;

  private final List<Record.Decided> decisions = new ArrayList<>();
  private SimCluster cluster;
  private ScriptedClient alice;
  private Puppet liar;

  @ParameterizedTest
  @ValueSource(longs = {20_000, 35_000, 70_000})
  void theyDoNotPutOffATransfer(long pauseMicros) {
    start(SimCluster.withReplicas(4));
    Scenario.serve(cluster, alice, 1000);
    cluster.replica(C).restart();

    assertThat(isAnsweredDuringTheTrickle(pauseMicros)).isTrue();
    cluster.finish();
  }

  @Test
  void theGroupStallsIfEachOneCountsAsProgress() {
    start(SimCluster.withReplicas(4).variant(Broken.mutant("trickle-is-progress")).unchecked());
    Scenario.serve(cluster, alice, 1000);
    cluster.replica(C).restart();

    assertThat(isAnsweredDuringTheTrickle(35_000)).isFalse();
  }

  @Test
  void theyDoNotKeepAReplicaAtAnOldState() {
    start(SimCluster.withReplicas(4));
    Scenario.serve(cluster, alice, 100);
    final List<Message.ReplicaMessage> oldState = checkpointsOfTheLiar();
    Scenario.serve(cluster, alice, 900);
    liar.lets(any -> false);
    final MessageRule slow = cluster.drop(said -> said.is(Message.Offers.class) && said.from() < D);
    cluster.replica(C).restart();
    for (int i = 0; i < 200 && cluster.replica(C).count(Event.TRANSFER_INSTALLED) == 0; i++) {
      oldState.forEach(message -> liar.send(C, message));
      cluster.runFor(10_000);
    }
    assertThat(cluster.replica(C).lastDelivered()).isBetween(1L, 101L);
    slow.stop();

    assertThat(isAnsweredDuringTheTrickle(35_000)).isTrue();
    cluster.finish();
  }

  private void start(SimClusterBuilder builder) {
    Budgets some = Budgets.defaults();
    cluster =
        builder
            .window(8)
            .batchOf(1)
            .checkpoints(40, 1 << 16)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .puppet(D)
            .observer(Scenario.collecting(decisions))
            .start();
    liar = cluster.puppet(D);
    liar.lets(any -> true);
    alice = Scenario.client(cluster, "alice");
    cluster.replica(C).crash();
  }

  /** What D would say now to a replica that takes its state, which has two pieces. */
  private List<Message.ReplicaMessage> checkpointsOfTheLiar() {
    cluster.inject(C, D, new Message.FetchOffers());
    cluster.runFor(10_000);
    var offers =
        (Message.Offers) cluster.sent(said -> said.is(Message.Offers.class)).get(0).message();
    for (Message.Offer offer : offers.offers()) {
      for (int piece : List.of(Message.FetchPiece.MANIFEST, 0, 1)) {
        cluster.inject(C, D, new Message.FetchPiece(offer.instance(), piece));
      }
    }
    cluster.runFor(10_000);
    return cluster
        .sent(said -> said.isFrom(D) && said.isTo(C) && Scenario.givesState(said))
        .stream()
        .map(said -> (Message.ReplicaMessage) said.message())
        .toList();
  }

  /** The 15 seconds are too short for all decisions. */
  private boolean isAnsweredDuringTheTrickle(long pauseMicros) {
    liar.lets(any -> false);
    Call call = alice.submit(KvOperation.add(7, 1));
    for (long end = cluster.now() + 15 * SECOND; cluster.now() < end && !call.hasResult(); ) {
      int last = (int) cluster.replica(C).lastDelivered();
      liar.send(C, new Message.Status(0, 0, 0, true, decisions.size(), 0));
      if (last < decisions.size()) {
        Record.Decided next = decisions.get(last);
        liar.send(C, new Message.Decision(next.batch(), next.certificate(), next.bodies()));
      }
      cluster.runFor(pauseMicros);
    }
    return call.hasResult();
  }
}
