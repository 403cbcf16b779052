package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.plan.Geography;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Trace F48: replica 0 delays its proposals to just below the timeout (RULES 43). */
class SlowLeaderTest {
  private static final Geography REGION =
      new Geography(
          new SiteMatrix(List.of("a", "b"), new long[][] {{0, 8_000}, {8_000, 0}}),
          List.of(0, 1),
          List.of(0, 1),
          10);

  private static SimCluster start(Geography sites, Policy policy, long delayMicros) {
    SimClusterBuilder builder =
        SimCluster.withReplicas(4)
            .window(8)
            .withoutCodec()
            .geography(sites)
            .limits(limits -> limits.with(policy));
    return builder
        .behaves(
            0,
            new Behaviour("delaying") {
              @Override
              protected void propose(AdversaryContext context, int to, Message.Propose propose) {
                context.sendLater(delayMicros, to, propose);
              }
            })
        .start();
  }

  /** One client makes calls one after the other. Returns how many. */
  private static int serve(SimCluster cluster, long micros, BooleanSupplier done) {
    ScriptedClient alice = cluster.client("alice");
    long end = cluster.now() + micros;
    int calls = 0;
    for (; cluster.now() < end && !done.getAsBoolean(); calls++) {
      cluster.runUntil(alice.submit(KvOperation.put(1, calls))::hasResult);
    }
    return calls;
  }

  private static long secondsInOffice(SimCluster cluster) {
    serve(cluster, 30 * Scenario.SECOND, () -> cluster.replica(1).regency() > 0);
    return cluster.now() / Scenario.SECOND;
  }

  @Test
  void keepsItsPlaceByDefault() {
    assertThat(secondsInOffice(start(REGION, Policy.DEFAULT, 700_000))).isGreaterThanOrEqualTo(30);
  }

  @Test
  void isDeposedWithinFiveSeconds() {
    Policy watching = Policy.DEFAULT.withLeaders(true, 0);

    for (long delay : new long[] {100_000, 350_000, 700_000}) {
      assertThat(secondsInOffice(start(REGION, watching, delay))).as("%d", delay).isLessThan(5);
    }
    assertThat(secondsInOffice(start(Geography.of(SiteMatrix.ec2(), 10), watching, 700_000)))
        .isLessThan(6);
  }

  @Test
  void correctDistantLeaderStays() {
    assertThat(
            secondsInOffice(
                start(Geography.of(SiteMatrix.ec2(), 10), Policy.DEFAULT.withLeaders(true, 0), 0)))
        .isGreaterThanOrEqualTo(30);
  }

  private static SimCluster correct() {
    return start(REGION, Policy.DEFAULT.withLeaders(true, 0), 0);
  }

  @Test
  void clientThatAvoidsTheLeaderDoesNotDeposeIt() {
    SimCluster cluster = correct();
    Scenario.client(cluster, "alice").cannotReach(0);

    assertThat(secondsInOffice(cluster)).isGreaterThanOrEqualTo(30);
  }

  @Test
  void clientThatWithholdsPredecessorsDoesNotDeposeTheLeader() {
    SimCluster cluster = correct();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    while (cluster.now() < 10 * Scenario.SECOND) {
      MessageRule withheld = cluster.hold(said -> said.isFrom(alice.endpoint()));
      alice.submit(KvOperation.put(1, 1));
      cluster.runFor(1_000);
      alice.submit(KvOperation.put(1, 2));
      Call last = alice.submit(KvOperation.put(1, 3));
      cluster.runFor(1_000);
      long first =
          withheld.taken().stream().mapToLong(SlowLeaderTest::sequence).min().orElseThrow();
      withheld.release(said -> sequence(said) > first);
      cluster.runFor(200_000);
      withheld.release();
      withheld.stop();
      cluster.runUntil(last::hasResult);
    }

    assertThat(cluster.replica(1).regency()).isZero();
  }

  private static long sequence(Envelope said) {
    return ((Message.ClientRequest) said.message()).request().sequence();
  }

  @Test
  void pipeliningClientsDoNotHideASlowLeader() {
    SimCluster cluster = start(REGION, Policy.DEFAULT.withLeaders(true, 0), 350_000);
    ScriptedClient alice = Scenario.client(cluster, "alice");
    long start = cluster.now();
    while (cluster.replica(1).regency() == 0) {
      assertThat(cluster.now() - start).isLessThan(5 * Scenario.SECOND);
      alice.submit(KvOperation.put(1, 1));
      cluster.runFor(100_000);
    }
  }

  @Test
  @Tag("slow")
  void termsBoundItsEffectOnThroughput() {
    int faultFree = serve(start(REGION, Policy.DEFAULT, 0), 40 * Scenario.SECOND, () -> false);

    int attacked =
        serve(
            start(REGION, Policy.DEFAULT.withLeaders(false, 10 * Scenario.SECOND), 700_000),
            40 * Scenario.SECOND,
            () -> false);

    System.out.printf(
        "[measured] %d calls without the attack, %d with it and terms%n", faultFree, attacked);
    assertThat(attacked).isGreaterThan(faultFree / 2);
  }
}
