package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Traces F45 to F47 (RULES 42). */
class TentativeExecutionTest {
  private static final Predicate<Envelope> ACCEPTS = said -> said.is(Message.Accept.class);

  private static SimCluster start(Variant variant) {
    return SimCluster.withReplicas(4)
        .window(4)
        .checkpoints(1, 256)
        .variant(variant)
        .limits(limits -> limits.with(Policy.DEFAULT.withReplies(Policy.Replies.TENTATIVE)))
        .start();
  }

  @Test
  void tentativeResultSurvivesATotalPowerCut() {
    SimCluster cluster = start(Variant.standard());
    ScriptedClient alice = Scenario.client(cluster, "alice");
    long before = Scenario.last(cluster);
    MessageRule undecided = cluster.drop(ACCEPTS);
    cluster.runUntil(alice.submit(KvOperation.put(1, 5))::hasResult);
    assertThat(Scenario.last(cluster)).isEqualTo(before);

    IntStream.range(0, 4).forEach(id -> cluster.replica(id).cutPowerLosingUnsynced());
    undecided.stop();
    IntStream.range(1, 4).forEach(id -> cluster.replica(id).restart());
    Call read = alice.read(1);
    cluster.runUntil(read::hasResult);

    assertThat(read.result()).isEqualTo(5);
    cluster.finish();
  }

  /** Only replica 3 locks Alice's write. The others never hear of it again, and order Bob's. */
  @Test
  void loneLockIsRolledBackAndNoReadShowsIt() {
    SimCluster cluster = start(Variant.standard());
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    long instance = Scenario.last(cluster) + 1;
    cluster.drop(Scenario.write(instance, 0).and(said -> !said.isTo(3)));
    cluster.drop(Scenario.stopData(1).and(said -> said.isFrom(3)));
    Call first = alice.submit(KvOperation.add(1, 5));
    cluster.runUntil(() -> cluster.replica(3).count(Event.TENTATIVE_BATCH) == 1);
    MessageRule unheard = cluster.drop(said -> said.isTo(bob.endpoint()) && !said.isFrom(3));
    long now = cluster.now();
    Call read = bob.read(1);
    cluster.runFor(Scenario.TIMEOUT / 2);
    assertThat(
            cluster.sent(said -> said.at() >= now && said.isFrom(3) && said.isTo(bob.endpoint())))
        .isEmpty();

    unheard.stop();
    Call second = bob.submit(KvOperation.add(1, 2));
    cluster.runUntil(() -> first.hasResult() && second.hasResult() && read.hasResult());
    Scenario.serve(cluster, bob, 3);
    cluster.runFor(Scenario.SECOND);

    assertThat(cluster.replica(3).count(Event.ROLLED_BACK)).isEqualTo(1);
    assertThat(Math.max(first.result(), second.result())).isEqualTo(7);
    cluster.finish();
  }

  @Test
  void readSeesNoValueThatMayStillBeRolledBack() {
    assertThat(readOfThreeLoneLocks(Variant.standard()).hasResult()).isFalse();

    assertThatThrownBy(() -> readOfThreeLoneLocks(Broken.mutant("tentative-read-answered")))
        .hasMessageContaining("answers a read from a state that it has not delivered");
  }

  private static Call readOfThreeLoneLocks(Variant variant) {
    SimCluster cluster = start(variant);
    ScriptedClient bob = Scenario.client(cluster, "bob");
    lockInThreeRegencies(cluster);
    Call read = bob.read(1);
    cluster.runFor(Scenario.TIMEOUT / 4);
    return read;
  }

  @Test
  void repliesOfTwoRegenciesCompleteNothing() {
    assertThat(answerFromThreeRegencies(Variant.standard()).hasResult()).isFalse();

    Variant mixing = Broken.mutant("tentative-of-any-regency");
    assertThatThrownBy(() -> answerFromThreeRegencies(mixing)).hasMessageContaining("from too few");
  }

  private static Call answerFromThreeRegencies(Variant variant) {
    return lockInThreeRegencies(start(variant));
  }

  /** In regency r only replica r locks the write, and no SYNC hears of that lock. */
  private static Call lockInThreeRegencies(SimCluster cluster) {
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.drop(said -> said.is(Message.Write.class) && !said.isTo((int) Scenario.regency(said)));
    cluster.drop(Scenario.stopData(1).and(said -> said.isFrom(0)));
    cluster.drop(Scenario.stopData(2).and(said -> said.isFrom(1)));
    Call call = alice.submit(KvOperation.put(1, 5));
    cluster.runUntil(() ->
        cluster.sent(said -> said.is(TentativeReply.class)).stream()
                .map(Envelope::from)
                .distinct()
                .count()
            == 3);
    cluster.runFor(5_000);
    return call;
  }

  @Test
  void nothingRunsAheadWhileAViewIsPending() {
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .window(4)
            .joiners(1)
            .limits(limits -> limits.with(Policy.DEFAULT.withReplies(Policy.Replies.TENTATIVE)))
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.manager();
    cluster.runFor(Scenario.TIMEOUT);
    long change = Scenario.last(cluster) + 1;
    MessageRule undecided = cluster.hold(ACCEPTS.and(said -> said.instance() > change));
    cluster.manager().ask(ViewChange.of(cluster.view()).withLeader(2), 0, 1);
    cluster.runUntilDelivered(change);

    Call call = alice.submit(KvOperation.put(1, 5));
    cluster.runFor(Scenario.TIMEOUT / 2);

    assertThat(cluster.count(Event.TENTATIVE_BATCH)).isZero();
    undecided.release();
    cluster.runUntil(call::hasResult);
  }
}
