package dev.lockstep.simulator.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.plan.Geography;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The default settings on the EC2 matrix, with four replicas and the leader in Oregon (RULES 41).
 */
class DefaultsAtADistanceTest {
  private static final View STANDARD =
      Groups.view(View.Mode.BYZANTINE, 8, List.of(1, 1, 1, 1), 0, Policy.Replies.QUORUM);
  private static final List<Integer> SITES = List.of(0, 1, 2, 3);

  private static LabResult run(Load load, int jitterPercent) {
    return Lab.run(
        STANDARD, new Geography(SiteMatrix.ec2(), SITES, SITES, jitterPercent), load, 0, 1);
  }

  @Test
  void readsTakeTheRoundTripToAQuorum() {
    LabResult result = run(new Load(0, 20, 100, 0, 0), 0);

    assertThat(result.orderedReads()).isZero();
    double[] expected = {205, 209.5, 338, 217};
    SITES.forEach(
        site -> assertThat(result.reads().get(site).p90() - expected[site]).isBetween(0.0, 5.0));
  }

  @Test
  @Tag("integration")
  void largeRepliesAreAsQuickAsSmallOnes() {
    LabResult small = run(Load.writes(0, 30), 0);
    LabResult large = run(new Load(0, 30, 0, 0, 1024), 0);

    SITES.forEach(site ->
        assertThat(large.writes().get(site).p90() - small.writes().get(site).p90()).isLessThan(5));
  }

  @Test
  @Tag("slow")
  void loadDoesNotExhaustTheWindow() {
    LabResult result = run(Load.writes(1_000, 3), 0);

    assertThat(result.writes().stream().mapToDouble(Latencies::mean).average().orElseThrow())
        .isLessThan(535);
  }

  @Test
  @Tag("slow")
  void nothingIsRepeatedOrSuspectedWithJitter() {
    for (Load load : List.of(Load.writes(0, 60), Load.writes(50, 10))) {
      // With jitter a proposal may overtake a request.
      assertThat(run(load, 10).events().keySet()).isSubsetOf(Event.WAITING_PROPOSAL);
    }
  }

  @Test
  @Tag("slow")
  void firstRequestAfterIdleMinutesIsNotForwarded() {
    SimCluster cluster = start();
    ScriptedClient sydney = sydney(cluster);
    cluster.runFor(120_000_000);
    long before = cluster.count(Event.FORWARDED);

    cluster.runUntil(sydney.submit(KvOperation.add(1, 1))::hasResult);

    assertThat(cluster.count(Event.FORWARDED)).isEqualTo(before);
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).isZero();
  }

  @Test
  void crashedLeaderIsReplacedInOneChange() {
    SimCluster cluster = start();
    ScriptedClient sydney = sydney(cluster);
    cluster.runFor(30_000_000);

    cluster.replica(0).crash();
    cluster.runUntil(sydney.submit(KvOperation.add(1, 1))::hasResult, 6_000_000);
    cluster.runFor(5_000_000);

    assertThat(cluster.replica(1).regency()).isEqualTo(1);
    cluster.finish();
  }

  private static SimCluster start() {
    return SimCluster.withReplicas(4)
        .unsigned()
        .window(8)
        .geography(new Geography(SiteMatrix.ec2(), SITES, List.of(2), 10))
        .start();
  }

  private static ScriptedClient sydney(SimCluster cluster) {
    ScriptedClient client = cluster.client("sydney");
    cluster.runUntil(client::hasSession);
    return client;
  }
}
