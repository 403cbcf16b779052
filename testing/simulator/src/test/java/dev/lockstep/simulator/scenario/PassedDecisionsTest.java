package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Trace F92. A, B and D vote on a window that C misses, and B does not learn all its decisions. A
 * and D run 0.4 and restart, so they report these decisions gone, and B installs their state. Then
 * D dies. B reports nothing of its last window gone, so it must give C the values that it had.
 */
class PassedDecisionsTest {
  private static final int WINDOW = 8;
  private static final int B = 0;
  private static final int C = 1;
  private static final int A = 2;
  private static final int D = 3;

  private final List<Call> calls = new ArrayList<>();
  private SimCluster cluster;
  private ScriptedClient alice;
  private MessageRule cut;

  /** All cores share one set of rules. This is set while only A and D have a use for them. */
  private boolean followsRelease04;

  /** Without a budget for decisions in memory, those that B has delivered are only on its disk. */
  @ParameterizedTest
  @CsvSource({"0, false, 1", "0, true, 1", "3, false, 1", "3, true, 1", "3, false, 1000000"})
  void theLaggardGetsThemFromTheOneThatInstalledAState(
      int deliveredByB, boolean restartsB, long logBytes) {
    start(SimCluster.withReplicas(4), Variant.standard(), logBytes);
    run(deliveredByB, restartsB);

    cluster.runUntil(this::allAreAnswered, 10 * SECOND);
    assertThat(cluster.replica(C).count(Event.TRANSFER_BEGUN)).isZero();
    cluster.finish();
  }

  @Test
  void theGroupStallsIfATransferDropsTheValues() {
    start(SimCluster.withReplicas(4).unchecked(), Broken.mutant("passed-values-dropped"), 1);
    run(0, false);

    cluster.runFor(10 * SECOND);
    assertThat(allAreAnswered()).isFalse();
  }

  /** B goes back to its own state, with a gap in its log between that and the later decisions. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void alsoIfThatOneRestartsBeforeTheStateIsConfirmed(int deliveredByB) {
    start(SimCluster.withReplicas(4), Variant.standard(), 1);
    final long top = Scenario.last(cluster) + WINDOW;
    cluster.drop(said -> said.isFrom(D) && said.is(Message.Offers.class));
    leaveBehindAndRestartTheOthers(deliveredByB);
    cluster.runUntil(() -> cluster.replica(B).lastDelivered() == top, 3 * SECOND);
    cluster.runFor(5_000);
    assertThat(cluster.replica(B).count(Event.TRANSFER_INSTALLED)).isPositive();
    assertThat(cluster.replica(B).count(Event.TRANSFER_DONE)).isZero();
    loseD(true);

    cluster.runUntil(this::allAreAnswered, 30 * SECOND);
    cluster.finish();
  }

  private void run(int deliveredByB, boolean restartsB) {
    leaveBehindAndRestartTheOthers(deliveredByB);
    cluster.runUntil(() -> cluster.replica(B).count(Event.TRANSFER_DONE) > 0, SECOND);
    loseD(restartsB);
  }

  private void leaveBehindAndRestartTheOthers(int deliveredByB) {
    cut = cluster.isolate(C);
    final long top = Scenario.last(cluster) + WINDOW;
    Scenario.serve(cluster, alice, deliveredByB);
    cluster.runFor(5_000);
    final MessageRule unheard = cluster.drop(said -> said.isTo(B) && tellsOfDecision(said));
    for (int i = deliveredByB; i < WINDOW; i++) {
      calls.add(alice.submit(KvOperation.add(7, 1)));
      cluster.runFor(3_000); // so that no checkpoint is left out
    }
    cluster.runUntil(() -> cluster.replica(A).lastDelivered() == top, SECOND);
    cluster.runFor(20_000);
    assertThat(cluster.replica(B).lastDelivered()).isEqualTo(top - WINDOW + deliveredByB);

    followsRelease04 = true;
    restart(A);
    restart(D);
    unheard.stop();
  }

  private void loseD(boolean restartsB) {
    followsRelease04 = false;
    cluster.replica(D).crash();
    if (restartsB) {
      restart(B);
    }
    cut.stop();
    calls.add(alice.submit(KvOperation.add(7, 1)));
  }

  private static boolean tellsOfDecision(Envelope said) {
    return said.is(Message.Accept.class)
        || said.is(Message.Decision.class)
        || said.is(Message.Status.class);
  }

  private void restart(int id) {
    cluster.replica(id).crash();
    cluster.replica(id).restart();
    cluster.runFor(SECOND / 20);
  }

  private void start(SimClusterBuilder builder, Variant variant, long logBytes) {
    Budgets some = Budgets.defaults();
    cluster =
        builder
            .variant(besideRelease04(variant))
            .window(WINDOW)
            .batchOf(1)
            .checkpoints(3, 64)
            .budgets(
                new Budgets(some.peerRequests(), some.peerBytes(), logBytes, some.transferBytes()))
            .start();
    alice = Scenario.client(cluster, "alice");
    Scenario.serve(cluster, alice, 10);
    Scenario.settle(cluster);
  }

  /** Release 0.4 serves nothing that its checkpoint covers after a restart, and says so. */
  private Variant besideRelease04(Variant variant) {
    TransferRule current = variant.rules().transfer();
    return variant
        .with(
            RestartRule.class,
            new RestartRule() {
              @Override
              public long firstServed(long firstCovered, long checkpoint, int window) {
                return followsRelease04
                    ? checkpoint + 1
                    : RestartRule.STANDARD.firstServed(firstCovered, checkpoint, window);
              }
            })
        .with(
            TransferRule.class,
            new TransferRule() {
              @Override
              public long firstReported(long firstGivable, long firstAhead, boolean byzantine) {
                return followsRelease04
                    ? firstGivable
                    : current.firstReported(firstGivable, firstAhead, byzantine);
              }

              @Override
              public boolean givesPassedDecisions() {
                return current.givesPassedDecisions();
              }
            });
  }

  private boolean allAreAnswered() {
    return calls.stream().allMatch(Call::hasResult);
  }
}
