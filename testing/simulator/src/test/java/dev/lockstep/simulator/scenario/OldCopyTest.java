package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Seen;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.adversary.follower.FalseMemories;
import dev.lockstep.simulator.check.AgreementChecker;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.ScriptedReplica;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Traces F102 and F103. A replica starts from an old copy of its folder, or is only told so. */
class OldCopyTest {
  private SimCluster cluster;
  private ScriptedClient alice;

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void itRecoversAndThenHelpsToElectALeader(int size) {
    putAnOldCopyBack(
        size == 3 ? SimCluster.withReplicas(3).crashMode() : SimCluster.withReplicas(4));
    assertThat(cluster.replica(1).count(Event.OLD_COPY)).isEqualTo(1);
    assertThat(cluster.replica(1).count(Event.RECOVERED)).isEqualTo(2);
    cluster.replica(0).crash();
    Scenario.serve(cluster, alice, 2);
    cluster.finish();
  }

  @Test
  void theNextCrashStopsTheGroupIfItDoesNotNotice() {
    putAnOldCopyBack(
        SimCluster.withReplicas(4).variant(Broken.mutant("old-copy-unnoticed")).unchecked());
    cluster.replica(0).crash();
    Call call = alice.submit(KvOperation.add(7, 1));
    cluster.runFor(5 * SECOND);
    assertThat(call.hasResult()).isFalse();
  }

  @Test
  void aLiarCannotMakeAReplicaDoubtItself() {
    cluster = SimCluster.withReplicas(4).behaves(3, new FalseMemories()).start();
    Scenario.serve(cluster, Scenario.client(cluster, "alice"), 5);
    cluster.runFor(SECOND);
    assertThat(cluster.count(Event.BAD_SIGNATURE)).isPositive();
    assertThat(cluster.count(Event.LEARNER)).isZero();
    cluster.finish();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 2 * Scenario.TIMEOUT})
  void inCrashModeItWaitsForTheMemberThatKnowsBetter(long connectMicros) {
    meetTheLaggardFirst(SimCluster.withReplicas(3), connectMicros);
    assertThat(cluster.replica(2).count(Event.OLD_COPY)).isEqualTo(1);
    Scenario.serve(cluster, alice, 2);
    cluster.finish();
  }

  /** A peer may send a STATUS on a new channel before it has heard of that channel. */
  @Test
  void aStatusDoesNotStandForTheEvidence() {
    cluster = SimCluster.withReplicas(3).crashMode().start();
    alice = Scenario.client(cluster, "alice");
    final Runnable putBack = cluster.replica(2).copyFolder();
    Scenario.serve(cluster, alice, 30);
    putBack.run();
    final MessageRule late = cluster.hold(said -> said.is(Seen.class));
    cluster.replica(2).restart();
    cluster.runFor(Scenario.TIMEOUT / 4);
    cluster.inject(1, 2, new Message.Stop(1));
    cluster.runFor(Scenario.TIMEOUT / 4);
    assertThat(cluster.sent(said -> said.isFrom(2) && said.is(Message.StopData.class))).isEmpty();
    late.release();
    cluster.runUntil(() -> cluster.replica(2).count(Event.OLD_COPY) > 0);
    cluster.finish();
  }

  @Test
  void itDoesNotRepeatTheVotesOfTheCopyOnceItKnows() {
    cluster = SimCluster.withReplicas(4).start();
    alice = Scenario.client(cluster, "alice");
    MessageRule open = cluster.hold(said -> said.is(Message.Accept.class));
    alice.submit(KvOperation.add(7, 1));
    cluster.runFor(Scenario.TIMEOUT / 4);
    final Runnable putBack = cluster.replica(1).copyFolder();
    open.release();
    Scenario.serve(cluster, alice, 30);
    putBack.run();
    cluster.hold(said -> said.isTo(1) && !said.is(Seen.class));
    cluster.replica(1).restart();
    cluster.runUntil(() -> cluster.replica(1).count(Event.OLD_COPY) > 0);
    long noticed = cluster.now();
    cluster.runFor(SECOND);
    cluster.inject(2, 1, new Message.Status(0, 0, 0, true, 0, 0, 0, 0));
    cluster.runFor(SECOND);
    assertThat(cluster.sent(said -> said.isFrom(1) && said.at() > noticed && said.instance() > 0))
        .isEmpty();
  }

  @Test
  void otherwiseItAndALaggardDecideAnInstanceAgain() {
    SimClusterBuilder broken =
        SimCluster.withReplicas(3)
            .variant(Broken.mutant("witnesses-not-awaited"))
            .unchecked()
            .observer(new AgreementChecker());
    assertThatThrownBy(() -> meetTheLaggardFirst(broken, 0)).hasMessageStartingWith("I1:");
  }

  /**
   * Only replica 0 has seen the later votes of replica 2, and its messages come half a timeout
   * after the first of replica 1.
   */
  private void meetTheLaggardFirst(SimClusterBuilder group, long connectMicros) {
    cluster = group.crashMode().start();
    alice = Scenario.client(cluster, "alice");
    final ScriptedClient bob = Scenario.client(cluster, "bob");
    final Runnable putBack = cluster.replica(2).copyFolder();
    MessageRule cut = cluster.isolate(1);
    Scenario.serve(cluster, alice, 5);
    putBack.run();
    final MessageRule slow = cluster.hold(said -> said.isFrom(0) || said.isTo(0));
    cluster.replica(2).restart();
    cluster.runFor(connectMicros);
    cut.stop();
    bob.submit(KvOperation.add(8, 1));
    cluster.inject(1, 2, new Message.Stop(1));
    cluster.runFor(Scenario.TIMEOUT / 2);
    slow.release();
    cluster.runFor(SECOND);
  }

  /** The replica starts once without its volume, and then with it again. */
  private void putAnOldCopyBack(SimClusterBuilder group) {
    cluster = group.start();
    alice = Scenario.client(cluster, "alice");
    Scenario.serve(cluster, alice, 3);
    ScriptedReplica replica = cluster.replica(1);
    final Runnable mountTheVolume = replica.copyFolder();
    replica.loseDisk();
    replica.restart();
    cluster.runUntil(() -> replica.count(Event.RECOVERED) > 0);
    Scenario.serve(cluster, alice, 3);
    mountTheVolume.run();
    replica.restart();
    cluster.runFor(SECOND);
  }
}
