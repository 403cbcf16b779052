package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Puppet;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The defence against trace F91 must not disturb a slow but honest catch-up. C has installed a true
 * state, and its source gives it the later decisions over a thin link, which the script stands for.
 */
@Tag("integration")
class SteadyCatchUpTest {
  private static final int C = 2;
  private static final int D = 3;
  private static final long PAUSE = 40_000;

  private final List<Record.Decided> decisions = new ArrayList<>();
  private SimCluster cluster;
  private ScriptedClient alice;
  private Call call;
  private int source;
  private long givenAt;
  private List<Message.Offer> echo = List.of();

  /** How many of the messages to the liar were looked at. */
  private int seen;

  @Test
  void aLiarThatRepeatsAnOfferDoesNotAbortTheProof() {
    start(SimCluster.withReplicas(4).puppet(D));
    Puppet liar = cluster.puppet(D);
    liar.lets(said -> !said.isTo(C));
    installAState();
    cluster.drop(said -> {
      if (said.isFrom(1 - source) && said.message() instanceof Message.Offers offers) {
        echo = offers.offers().isEmpty() ? echo : offers.offers().subList(0, 1);
      }
      return false;
    });

    long begin = cluster.now();
    while (count(Event.TRANSFER_DONE) == 0 && cluster.now() < begin + 30 * SECOND) {
      step(true);
      // An earlier echo would prove the state.
      lie(liar, cluster.now() - begin > 4 * SECOND ? echo : List.of());
    }

    assertThat(count(Event.TRANSFER_INSTALLED)).isEqualTo(1);
    assertThat(count(Event.TRANSFER_DONE)).isEqualTo(1);
  }

  @Test
  void inCrashModeItBeginsNoSecondTransfer() {
    start(SimCluster.withReplicas(3).crashMode());
    installAState();

    for (long begin = cluster.now(); cluster.now() < begin + 10 * SECOND; ) {
      step(cluster.now() < begin + 3 * SECOND);
    }

    assertThat(count(Event.TRANSFER_BEGUN)).isEqualTo(1);
  }

  private void lie(Puppet liar, List<Message.Offer> offers) {
    long last = decisions.size();
    liar.send(C, new Message.Status(0, 0, 0, true, last, 0));
    liar.send(C, new Message.Offers(offers, last, last));
    for (; seen < liar.received().size(); seen++) {
      if (liar.received().get(seen) instanceof Message.FetchDecisions fetch) {
        liar.send(C, new Message.Fetched(fetch.from(), fetch.from(), last, last));
      }
    }
  }

  private void start(SimClusterBuilder builder) {
    Budgets some = Budgets.defaults();
    cluster =
        builder
            .unchecked()
            .observer(Scenario.collecting(decisions))
            .window(8)
            .batchOf(1)
            .checkpoints(800, 1 << 16)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .start();
  }

  private void installAState() {
    alice = Scenario.client(cluster, "alice");
    cluster.replica(C).crash();
    Scenario.serve(cluster, alice, 2100);
    cluster.drop(said -> {
      if (said.isTo(C) && said.is(Message.ManifestOf.class)) {
        source = said.from();
      }
      return said.isTo(C)
          && (said.is(Message.Decision.class)
              || said.message() instanceof Message.Fetched end && end.next() > end.from());
    });
    cluster.replica(C).restart();
    cluster.runUntil(() -> count(Event.TRANSFER_INSTALLED) == 1, 5 * SECOND);
  }

  private void step(boolean underLoad) {
    if (underLoad && (call == null || call.hasResult())) {
      for (int i = 0; i < 8; i++) {
        call = alice.submit(KvOperation.add(7, 1));
      }
    }
    int last = (int) cluster.replica(C).lastDelivered();
    if (cluster.now() - givenAt >= PAUSE && last < decisions.size()) {
      givenAt = cluster.now();
      Record.Decided next = decisions.get(last);
      cluster.inject(
          source, C, new Message.Decision(next.batch(), next.certificate(), next.bodies()));
    }
    cluster.runFor(10_000);
  }

  private long count(Event event) {
    return cluster.replica(C).count(event);
  }
}
