package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Trace F90. A replica has installed a true state, but too few correct replicas have a checkpoint
 * with which it could compare. They take none on schedule, because the group needs its vote.
 */
class StalledTransferTest {
  private static final int WINDOW = 8;

  private final List<Call> calls = new ArrayList<>();
  private SimCluster cluster;
  private ScriptedClient alice;

  @ParameterizedTest
  @ValueSource(ints = {100, 120, 140, 160, 180})
  void aStateFromARestartedPeerIsConfirmed(int history) {
    installFromARestartedPeer(SimCluster.withReplicas(4), history);
    cluster.runUntil(this::allAreAnswered, 20 * SECOND);
    cluster.finish();
  }

  @Test
  void theGroupStallsIfItTakesNoCheckpointThen() {
    installFromARestartedPeer(
        SimCluster.withReplicas(4).variant(Broken.mutant("no-checkpoint-in-a-stall")).unchecked(),
        100);
    cluster.runFor(20 * SECOND);
    assertThat(allAreAnswered()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStateFromTwoLiarsIsReplaced(boolean runsAhead) {
    SimClusterBuilder seven = SimCluster.withReplicas(7);
    if (runsAhead) {
      seven.limits(now -> now.with(now.policy().withReplies(Policy.Replies.TENTATIVE)));
    }
    installFromTwoLiars(seven);
    cluster.runUntil(this::allAreAnswered, 20 * SECOND);
    assertThat(cluster.replica(0).count(Event.ROLLED_BACK) > 0).isEqualTo(runsAhead);
    cluster.finish();
  }

  @ParameterizedTest
  @CsvSource({"'', true", "no-hash-without-certificate, false"})
  void aViewChangeMeanwhileDoesNotKeepTheStateUnconfirmed(String mutant, boolean goesOn) {
    installWhileTheLiarVotes(SimCluster.withReplicas(4).joiners(1), mutant);
    SimManager manager = cluster.manager();
    cluster.runFor(SECOND / 5);
    manager.ask(ViewChange.of(manager.view()), 0, 1);
    cluster.runUntil(() -> !manager.isWaiting());
    cluster.runFor(SECOND / 10);
    cluster.puppet(3).lets(any -> false);
    calls.add(alice.submit(KvOperation.add(7, 1)));
    cluster.runFor(10 * SECOND);
    assertThat(allAreAnswered()).isEqualTo(goesOn);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "only-requests-stall, false"})
  void aDeadlineAloneMakesAStall(String mutant, boolean goesOn) {
    installWhileTheLiarVotes(SimCluster.withReplicas(4).withPushes(), mutant);
    cluster.runUntil(alice.submit(KvOperation.add(0, 1))::hasResult);
    cluster.runFor(SECOND / 100);
    cluster.puppet(3).lets(any -> false);
    long before = cluster.replica(0).lastDelivered();
    cluster.runFor(10 * SECOND);
    assertThat(cluster.replica(0).lastDelivered() > before).isEqualTo(goesOn);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "only-requests-stall, false"})
  void aClientThatLacksRepliesMakesAStall(String mutant, boolean goesOn) {
    installWhileTheLiarVotes(SimCluster.withReplicas(4), mutant);
    cluster.puppet(3).lets(said -> said.to() == 0 || said.to() == 1);
    calls.add(alice.submit(KvOperation.add(7, 1)));
    cluster.runFor(10 * SECOND);
    assertThat(allAreAnswered()).isEqualTo(goesOn);
  }

  /** Traces F99 and F100 begin as F90, but the liar goes on voting for a while. */
  private void installWhileTheLiarVotes(SimClusterBuilder builder, String mutant) {
    install(mutant.isEmpty() ? builder : builder.variant(Broken.mutant(mutant)).unchecked(), 100);
    cluster
        .puppet(3)
        .lets(said ->
            !said.isTo(2) && !said.is(Message.Certify.class) && !said.is(Message.Views.class));
  }

  @Test
  void questionsAloneCostNoCheckpoint() {
    start(SimCluster.withReplicas(4).puppet(3), 100, List.of(3));
    Scenario.serve(cluster, alice, 10);
    cluster.runFor(SECOND);
    long before = cluster.count(Event.CHECKPOINTED);

    for (int i = 0; i < 100; i++) {
      cluster.puppet(3).send(List.of(0, 1, 2), new Message.FetchOffers());
      cluster.runFor(SECOND / 10);
    }

    assertThat(cluster.count(Event.CHECKPOINTED)).isEqualTo(before);
  }

  private void start(SimClusterBuilder builder, int period, List<Integer> liars) {
    cluster = Scenario.forgetful(builder.window(WINDOW), period).start();
    liars.forEach(id -> cluster.puppet(id).lets(any -> true));
    alice = Scenario.client(cluster, "alice");
  }

  /** After a restart, one of A and B serves too little for C. The other one is slow. */
  private void installFromARestartedPeer(SimClusterBuilder builder, int history) {
    install(builder, history);
    calls.add(alice.submit(KvOperation.add(7, 1)));
  }

  private void install(SimClusterBuilder builder, int history) {
    start(builder.puppet(3), 100, List.of(3));
    Scenario.serve(cluster, alice, history);
    Scenario.settle(cluster);
    final MessageRule cut = cluster.isolate(2);
    Scenario.serve(cluster, alice, 40);
    cluster.runFor(SECOND / 5);
    final long last = cluster.replica(0).lastDelivered();
    for (int id : List.of(0, 1)) {
      cluster.replica(id).crash();
      cluster.replica(id).restart();
    }
    cluster.runFor(SECOND / 5);
    final MessageRule slow = cluster.drop(said -> said.isTo(2) && bringsDecisions(said.message()));
    cluster.puppet(3).lets(any -> false);
    cut.stop();

    sayGoneUntilInstalled(List.of(3), 2, last);
    slow.stop();
  }

  private static boolean bringsDecisions(Message message) {
    return message instanceof Message.Decision
        || message instanceof Message.Fetched end && end.next() > end.from();
  }

  /**
   * The liars alone decide a window. Replica 3 installs their state, and so reports a decision as
   * gone that replica 4 lacks and the three others have.
   */
  private void installFromTwoLiars(SimClusterBuilder builder) {
    final List<Integer> liars = List.of(5, 6);
    start(builder.puppet(5).puppet(6), 40, liars);
    cluster.replica(3).crash();
    Scenario.serve(cluster, alice, 150);
    cluster.runFor(SECOND / 5);
    final MessageRule cut = cluster.isolate(4);
    Scenario.serve(cluster, alice, 1);
    cluster.runFor(SECOND / 5);
    final long last = cluster.replica(0).lastDelivered() + WINDOW;
    final MessageRule slow =
        cluster.drop(said ->
            said.is(Message.Stop.class)
                || said.isTo(3) && said.is(Message.Offers.class) && said.from() < 5
                || said.isTo(4) && said.from() >= 0 && said.from() < 3);
    for (int id : liars) {
      cluster
          .puppet(id)
          .lets(said ->
              said.isTo(4)
                  ? Scenario.givesState(said)
                  : said.to() >= 3 || said.is(Message.Write.class));
    }
    for (int i = 0; i < WINDOW; i++) {
      calls.add(alice.submit(KvOperation.add(7, 1)));
    }
    cluster.runFor(30_000);
    cluster.replica(3).restart();
    cluster.runUntil(() -> cluster.replica(3).lastDelivered() == last, 5 * SECOND);
    cut.stop();

    sayGoneUntilInstalled(liars, 4, last);
    liars.forEach(id -> cluster.puppet(id).lets(any -> false));
    slow.stop();
    calls.add(alice.submit(KvOperation.add(7, 1)));
  }

  /** Gives up after two seconds, because no correct replica may agree with the liars. */
  private void sayGoneUntilInstalled(List<Integer> liars, int laggard, long last) {
    long next = cluster.replica(laggard).lastDelivered() + 1;
    for (int i = 0; i < 200 && cluster.replica(laggard).count(Event.TRANSFER_INSTALLED) == 0; i++) {
      for (int id : liars) {
        Puppet liar = cluster.puppet(id);
        liar.send(laggard, new Message.Status(0, 0, 0, true, last, 0));
        liar.send(laggard, new Message.Fetched(next, next, last + 1, last));
      }
      cluster.runFor(10_000);
    }
  }

  private boolean allAreAnswered() {
    return calls.stream().allMatch(Call::hasResult);
  }
}
