package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.follower.FalseSignals;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** Writes go on while a quorum works, and resume soon when one works again. */
class OutageTest {
  /** Trace F70. */
  @Test
  void theBackOffEndsWithTheOutage() {
    assertThat(waitAfterOutage(Variant.standard())).isLessThan(3_000);
    assertThat(waitAfterOutage(Broken.mutant("back-off-outlives-outage"))).isGreaterThan(10_000);
  }

  private static long waitAfterOutage(Variant variant) {
    SteadyWriter writer = new SteadyWriter(SimCluster.withReplicas(4).unsigned().variant(variant));
    SimCluster cluster = writer.cluster;
    cluster.closeLinksOnFaults();
    cluster.replica(1).setClock(-3_000_000);
    writer.write(1_000);
    cluster.replica(2).crash();
    writer.write(40_000);
    cluster.replica(2).restart();
    return writer.millisToTwoWrites();
  }

  /** Trace F71. */
  @Test
  void aMemberThatKeepsReturningDoesNotStopASlowGroup() {
    assertThat(writesWithSlowVotes(Variant.standard())).isPositive();
    assertThat(writesWithSlowVotes(Broken.mutant("every-return-counts"))).isZero();
  }

  private static long writesWithSlowVotes(Variant variant) {
    SteadyWriter writer =
        new SteadyWriter(
            SimCluster.withReplicas(4).behaves(3, new FalseSignals()).variant(variant));
    SimCluster cluster = writer.cluster;
    // Heartbeats and probes stay quick, so only the back-off can find the timeout.
    MessageRule slow = cluster.hold(m -> m.is(Message.Write.class) || m.is(Message.Sync.class));
    int done = 0;
    for (int round = 0; round < 15; round++) {
      done += writer.write(3_000);
      slow.release(m -> true);
    }
    return done;
  }

  /** Trace F73. */
  @Test
  void oneWellConnectedReplicaIsEnoughInCrashMode() {
    assertThat(writesInAStar(Variant.standard())).isGreaterThan(15);
    assertThat(writesInAStar(Broken.mutant("installed-unbelieved"))).isZero();
  }

  private static long writesInAStar(Variant variant) {
    SteadyWriter writer = new SteadyWriter(SimCluster.withReplicas(5).crashMode().variant(variant));
    SimCluster cluster = writer.cluster;
    cluster.drop(m -> m.from() < 5 && m.to() < 5 && !m.isFrom(2) && !m.isTo(2));
    writer.write(3_000);
    return writer.write(10_000);
  }

  /** Trace F74. */
  @Test
  void theLastFollowerVotesWithAWrongClockInCrashMode() {
    assertThat(writesOf80(Variant.standard())).isEqualTo(80);
    assertThat(writesOf80(Broken.mutant("strict-clocks"))).isLessThan(10);
  }

  private static long writesOf80(Variant variant) {
    SteadyWriter writer =
        new SteadyWriter(SimCluster.withReplicas(3).crashMode().wrongClock(1).variant(variant));
    SimCluster cluster = writer.cluster;
    cluster.replica(2).crash();
    cluster.replica(1).setClock(-700_000);
    int done = writer.write(2_000);
    cluster.replica(1).setClock(-60_000_000);
    return done + writer.write(2_000);
  }

  /** Trace F76. */
  @Test
  void aLostReleaseHoldsNobodyUp() {
    assertThat(waitAfterLostRelease(Variant.standard())).isLessThan(2_000);
    assertThat(waitAfterLostRelease(Broken.mutant("release-sent-once"))).isGreaterThan(4_000);
  }

  private static long waitAfterLostRelease(Variant variant) {
    SteadyWriter writer =
        new SteadyWriter(SimCluster.withReplicas(3).crashMode().joiners(1).variant(variant));
    SimCluster cluster = writer.cluster;
    writer.lease(10_000_000);
    cluster.replica(1).crash();
    MessageRule cut = cluster.partition(0);
    writer.write(2_000);
    cut.stop();
    return writer.millisToTwoWrites();
  }
}
