package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Traces F29 and F87. A and D decide a whole window by the votes of B and C, who do not hear of it.
 * Then D dies. The checkpoints of A are closer together than the window, but B and C cannot go by
 * its state: nobody else can say that it is right. So A must still have the decisions.
 */
class AheadOfAllOthersTest {
  private static final int WINDOW = 8;
  private static final int D = 3;

  private final List<Call> calls = new ArrayList<>();
  private SimCluster cluster;

  @Test
  void theOthersCatchUp() {
    start(SimCluster.withReplicas(4));
    MessageRule unheard =
        decideWithout(
            0, 1, 2, said -> !said.is(Message.Propose.class) && !said.is(Message.Write.class));
    loseD(unheard);
    cluster.runUntil(this::allAreAnswered, 10 * SECOND);
    cluster.finish();
  }

  @Test
  void theyAlsoCatchUpAfterThoseAheadHaveRestarted() {
    restartThoseAheadAndLoseD(SimCluster.withReplicas(4));
    cluster.runUntil(this::allAreAnswered, 10 * SECOND);
    cluster.finish();
  }

  @Test
  void oneThatMissedAWindowGetsItFromRestartedPeers() {
    missAWindowAndRestartTheOthers(SimCluster.withReplicas(4));
    cluster.runUntil(this::allAreAnswered, 10 * SECOND);
    cluster.finish();
  }

  @Test
  void theGroupStallsIfARestartForgetsTheDecisionsBeforeTheCheckpoint() {
    missAWindowAndRestartTheOthers(
        SimCluster.withReplicas(4)
            .variant(Broken.mutant("covered-decisions-forgotten"))
            .unchecked());
    cluster.runFor(10 * SECOND);
    assertThat(allAreAnswered()).isFalse();
  }

  /** C is too near for a state transfer (F88) and too far to vote, and it has no value. */
  private void missAWindowAndRestartTheOthers(SimClusterBuilder builder) {
    start(builder);
    var alice = Scenario.client(cluster, "alice");
    Scenario.serve(cluster, alice, 10);
    Scenario.settle(cluster);
    final MessageRule cut = cluster.isolate(2);
    Scenario.serve(cluster, alice, WINDOW);
    cluster.runFor(SECOND / 10);
    assertThat(cluster.replica(0).lastDelivered() - cluster.replica(2).lastDelivered())
        .isEqualTo(WINDOW);
    cluster.replica(D).crash();
    for (int ahead : List.of(0, 1)) {
      cluster.replica(ahead).crash();
      cluster.replica(ahead).restart();
    }
    cut.stop();
    calls.add(alice.submit(KvOperation.add(7, 1)));
  }

  /** The leader is among those behind. Otherwise its restart would bring a SYNC that helps. */
  private void restartThoseAheadAndLoseD(SimClusterBuilder builder) {
    start(builder);
    MessageRule unheard =
        decideWithout(
            2,
            0,
            1,
            said ->
                said.is(Message.Accept.class)
                    || said.is(Message.Decision.class)
                    || said.is(Message.Status.class));
    for (int ahead : List.of(2, D)) {
      cluster.replica(ahead).crash();
      cluster.replica(ahead).restart();
    }
    cluster.runFor(SECOND / 10);
    loseD(unheard);
  }

  private void start(SimClusterBuilder builder) {
    Budgets some = Budgets.defaults();
    cluster =
        builder
            .window(WINDOW)
            .batchOf(1)
            .checkpoints(3, 64)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .start();
  }

  /** Lets A and D decide a window while B and C miss the messages that would tell them. */
  private MessageRule decideWithout(int a, int b, int c, Predicate<Envelope> missed) {
    var alice = Scenario.client(cluster, "alice");
    Scenario.serve(cluster, alice, 10);
    Scenario.settle(cluster);
    long together = Scenario.last(cluster);

    MessageRule unheard = cluster.drop(said -> (said.isTo(b) || said.isTo(c)) && missed.test(said));
    for (int i = 0; i < WINDOW; i++) {
      calls.add(alice.submit(KvOperation.add(7, 1)));
    }
    cluster.runUntil(() -> cluster.replica(a).lastDelivered() == together + WINDOW, SECOND);
    cluster.runFor(5_000);
    assertThat(cluster.replica(b).lastDelivered()).isEqualTo(together);
    assertThat(cluster.replica(c).lastDelivered()).isEqualTo(together);
    return unheard;
  }

  /** D still says from where on it has decisions, but not which state it has. */
  private void loseD(MessageRule unheard) {
    cluster.drop(said -> said.isFrom(D) && said.is(Message.Offers.class));
    unheard.stop();
    cluster.runFor(SECOND / 10);
    cluster.replica(D).crash();
  }

  private boolean allAreAnswered() {
    return calls.stream().allMatch(Call::hasResult);
  }
}
