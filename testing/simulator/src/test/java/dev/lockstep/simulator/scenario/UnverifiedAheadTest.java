package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.Puppet;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Trace F88. The liar D keeps its ACCEPTs to itself, so it alone decides a window. C returns from
 * far behind and installs D's state. If C now told A and B that their next decision is gone, they
 * would install that state too, and no correct replica would be left to confirm it.
 */
class UnverifiedAheadTest {
  private static final int WINDOW = 8;
  private static final List<Integer> A_AND_B = List.of(0, 1);
  private static final int C = 2;
  private static final int D = 3;

  private final List<Call> calls = new ArrayList<>();
  private SimCluster cluster;
  private Puppet liar;

  /** The last instance that A and B have delivered. */
  private long together;

  /** The lengths of the history put D's checkpoints at different places in its window. */
  @ParameterizedTest
  @ValueSource(ints = {60, 61, 62, 63})
  void theOthersKeepTheirStates(int history) {
    run(SimCluster.withReplicas(4), history);

    cluster.runUntil(this::allAreAnswered, 10 * SECOND);
    for (int id : A_AND_B) {
      assertThat(cluster.replica(id).count(Event.TRANSFER_BEGUN)).isZero();
    }
    cluster.finish();
  }

  @Test
  void theGroupStallsIfDecisionsOfTheLastWindowAreReportedGone() {
    run(
        SimCluster.withReplicas(4).variant(Broken.mutant("last-window-reported-gone")).unchecked(),
        60);

    cluster.runFor(10 * SECOND);
    assertThat(allAreAnswered()).isFalse();
    for (int id : A_AND_B) {
      assertThat(cluster.replica(id).count(Event.TRANSFER_INSTALLED)).isPositive();
    }
  }

  private void run(SimClusterBuilder builder, int history) {
    Budgets some = Budgets.defaults();
    cluster =
        builder
            .window(WINDOW)
            .batchOf(1)
            .checkpoints(4, 256)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .puppet(D)
            .start();
    liar = cluster.puppet(D);
    liar.lets(any -> true);
    var alice = Scenario.client(cluster, "alice");
    cluster.replica(C).crash();
    Scenario.serve(cluster, alice, history);
    cluster.runFor(SECOND / 5);
    together = cluster.replica(0).lastDelivered();

    // For a while the network is too slow for a leader change, and for offers of A and B to C.
    final MessageRule slow =
        cluster.drop(said ->
            said.is(Message.Stop.class)
                || said.is(Message.Offers.class) && said.isTo(C) && !said.isFrom(D));
    liar.lets(said -> said.is(Message.Write.class) || said.isTo(C) || Scenario.givesState(said));
    for (int i = 0; i < WINDOW; i++) {
      calls.add(alice.submit(KvOperation.add(7, 1)));
    }
    cluster.runFor(30_000);
    cluster.replica(C).restart();
    cluster.runUntil(() -> cluster.replica(C).count(Event.TRANSFER_INSTALLED) > 0, 10 * SECOND);
    assertThat(cluster.replica(C).lastDelivered()).isGreaterThan(together);

    sayThatTheDecisionsAreGone();
    liar.lets(any -> false);
    slow.stop();
  }

  private void sayThatTheDecisionsAreGone() {
    long last = together + WINDOW;
    for (long end = cluster.now() + 2 * SECOND; cluster.now() < end; cluster.runFor(10_000)) {
      liar.send(A_AND_B, new Message.Status(0, 0, 0, true, last, 0));
      liar.send(A_AND_B, new Message.Fetched(together + 1, together + 1, last + 1, last));
    }
  }

  private boolean allAreAnswered() {
    return calls.stream().allMatch(Call::hasResult);
  }
}
