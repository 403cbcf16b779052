package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.SimCluster;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One member or client with a bad link or clock costs the others little. */
class WeakMemberTest {
  /** Trace F68. */
  @Test
  void aFlakyFollowerDeposesNobody() {
    assertThat(regencyAfterStalls(Variant.standard())).isZero();
    assertThat(regencyAfterStalls(Broken.mutant("lone-stop"))).isPositive();
  }

  private static long regencyAfterStalls(Variant variant) {
    SteadyWriter writer = new SteadyWriter(SimCluster.withReplicas(3).crashMode().variant(variant));
    SimCluster cluster = writer.cluster;
    for (int round = 0; round < 6; round++) {
      int flaky = 1 + round % 2;
      MessageRule stall =
          cluster.hold(m -> m.from() < 3 && m.to() < 3 && (m.isFrom(flaky) || m.isTo(flaky)));
      writer.write(2_000);
      stall.release();
      cluster.runFor(100_000 + round * 400_000L);
    }
    return Scenario.regency(cluster);
  }

  /** Trace F69. */
  @Test
  void aLaggardWhoseLinksStallSuspectsNobody() {
    assertThat(suspicionsOfLaggard(Variant.standard())).isZero();
    assertThat(suspicionsOfLaggard(Broken.mutant("lag-forgotten"))).isPositive();
  }

  private static long suspicionsOfLaggard(Variant variant) {
    SteadyWriter writer = new SteadyWriter(SimCluster.withReplicas(4).variant(variant));
    SimCluster cluster = writer.cluster;
    cluster.drop(m -> m.from() < 4 && m.isTo(3) && !m.is(Message.Status.class));
    Scenario.serve(cluster, writer.client, 20);
    cluster.runFor(200_000);
    cluster.hold(m -> m.from() < 4 && m.isTo(3));
    writer.write(3_000);
    return cluster.replica(3).count(Event.SUSPECTED_LEADER);
  }

  /** Trace F69. */
  @Test
  @Tag("integration")
  void aSlowLinkCarriesFewDecisionsTwice() {
    assertThat(decisionsSentFor1500(Variant.standard())).isLessThan(2_300);
    assertThat(decisionsSentFor1500(Broken.mutant("fixed-patience"))).isGreaterThan(2_600);
  }

  private static long decisionsSentFor1500(Variant variant) {
    SteadyWriter writer =
        new SteadyWriter(SimCluster.withReplicas(3).crashMode().unchecked().variant(variant));
    SimCluster cluster = writer.cluster;
    cluster.replica(2).crash();
    Scenario.serve(cluster, writer.client, 1_500);
    cluster.drop(m -> m.isFrom(2) && m.is(Message.Status.class)); // large decisions are not pushed
    MessageRule links =
        cluster.hold(
            m -> m.isTo(2) && (m.is(Message.Decision.class) || m.is(Message.Fetched.class)));
    cluster.replica(2).restart();
    for (int step = 0;
        step < 10_000 && cluster.replica(2).lastDelivered() < Scenario.last(cluster);
        step++) {
      Set<Integer> used = new HashSet<>();
      links.release(m -> used.add(m.from()));
      cluster.runFor(40_000);
    }
    assertThat(cluster.replica(2).lastDelivered()).isEqualTo(Scenario.last(cluster));
    return cluster.count(Event.DECISION_PUSHED);
  }

  /** Trace F72. */
  @Test
  void aLeaderWithAWrongClockMakesWayBeforeAnybodyWaits() {
    assertThat(waitAfterClockJump(Variant.standard())).isLessThan(200);
    assertThat(waitAfterClockJump(Broken.mutant("unable-leader-stays"))).isGreaterThan(800);
  }

  private static long waitAfterClockJump(Variant variant) {
    SteadyWriter writer =
        new SteadyWriter(SimCluster.withReplicas(4).wrongClock(0).variant(variant));
    SimCluster cluster = writer.cluster;
    cluster.replica(0).setClock(-60_000_000);
    cluster.runFor(1_000_000);
    return writer.millisToTwoWrites();
  }

  @Test
  void whenAllClocksDifferNobodyMakesWay() {
    SimCluster cluster = new SteadyWriter(SimCluster.withReplicas(4).unchecked()).cluster;
    for (int id = 0; id < 4; id++) {
      cluster.replica(id).setClock(id * -60_000_000L);
    }
    cluster.runFor(5_000_000);
    assertThat(Scenario.regency(cluster)).isZero();
  }

  /** Trace F75. */
  @Test
  void aClientWithoutALinkToTheLeaderWaitsOnlyOnce() {
    assertThat(writesOf200(Variant.standard())).isGreaterThan(185);
    assertThat(writesOf200(Broken.mutant("no-relay"))).isLessThan(30);
  }

  private static long writesOf200(Variant variant) {
    SteadyWriter writer = new SteadyWriter(SimCluster.withReplicas(4).unsigned().variant(variant));
    writer.client.cannotReach(0);
    return writer.write(10_000);
  }

  @Test
  void relayingEndsWhenTheLinkIsBack() {
    SteadyWriter writer = new SteadyWriter(SimCluster.withReplicas(4));
    MessageRule cut = writer.cluster.drop(m -> m.isFrom(writer.client.endpoint()) && m.isTo(0));
    assertThat(writer.write(2_000)).isGreaterThan(25);
    cut.stop();
    writer.write(3_000);
    MessageRule relayed = writer.cluster.hold(m -> m.is(Message.Forwarded.class));
    writer.write(1_000);
    assertThat(relayed.taken()).isEmpty();
  }
}
