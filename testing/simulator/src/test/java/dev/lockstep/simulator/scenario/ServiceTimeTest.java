package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Traces F80, F81 and F82. The service sets a deadline half a second after a command, and the group
 * is then idle.
 */
class ServiceTimeTest {
  private static final long DELAY = SECOND / 2;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadlineCostsOneBatchAndNoLeader(boolean crashMode) {
    SimClusterBuilder builder = SimCluster.withReplicas(4).window(8).withPushes();
    SimCluster cluster = (crashMode ? builder.crashMode() : builder).start();
    Delivery set = write(cluster);
    cluster.runFor(5 * SECOND);
    assertThat(last(cluster).instance()).isEqualTo(set.instance() + 1);
    assertThat(last(cluster).timestampMicros() - set.timestampMicros())
        .isBetween(DELAY, DELAY + 5_000);
    assertThat(cluster.replica(1).regency()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadlineOutlivesItsLeader(boolean crashMode) {
    SimClusterBuilder builder = SimCluster.withReplicas(4).window(8).withPushes();
    SimCluster cluster = (crashMode ? builder.crashMode() : builder).start();
    Delivery set = write(cluster);
    cluster.replica(0).crash();
    cluster.runFor(SECOND);
    assertThat(last(cluster).timestampMicros()).isGreaterThan(set.timestampMicros() + DELAY);
  }

  @Test
  void leaderThatWithholdsTheBatchIsReplaced() {
    assertThat(firesDespiteLeader(Variant.standard(), 0)).isTrue();
    assertThat(firesDespiteLeader(Broken.mutant("deadline-unwatched"), 0)).isFalse();
  }

  @Test
  void slowClockExcusesOnlyTheClockBound() {
    assertThat(firesDespiteLeader(Variant.standard(), -60 * SECOND)).isTrue();
    assertThat(firesDespiteLeader(Broken.mutant("slow-clock-excuses"), -60 * SECOND)).isFalse();
  }

  @Test
  void readOfAnIdleGroupSeesANewTime() {
    assertThat(ageOfTimeAfterRead(Variant.standard())).isLessThan(SECOND / 10);
    assertThat(ageOfTimeAfterRead(Broken.mutant("reads-see-old-time"))).isGreaterThan(4 * SECOND);
  }

  private static long ageOfTimeAfterRead(Variant variant) {
    SimCluster cluster = SimCluster.withReplicas(4).window(8).withPushes().variant(variant).start();
    write(cluster);
    cluster.runFor(5 * SECOND);
    cluster.runUntil(cluster.client("alice").read(0)::hasResult);
    assertThat(last(cluster).commands()).as("the read is not ordered").isEmpty();
    return cluster.wallClock() - last(cluster).timestampMicros();
  }

  private static boolean firesDespiteLeader(Variant variant, long clockOff) {
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .window(8)
            .withPushes()
            .puppet(0)
            .wrongClock(0)
            .variant(variant)
            .start();
    cluster
        .puppet(0)
        .lets(said ->
            !(said.message() instanceof Message.Stop)
                && !(said.message() instanceof Message.Propose propose
                    && propose.batch().references().isEmpty()));
    Delivery set = write(cluster);
    cluster.replica(0).setClock(clockOff);
    cluster.runFor(3 * SECOND);
    return last(cluster).timestampMicros() >= set.timestampMicros() + DELAY;
  }

  private static Delivery write(SimCluster cluster) {
    cluster.runUntil(Scenario.client(cluster, "alice").submit(KvOperation.add(0, 1))::hasResult);
    cluster.runFor(SECOND / 100);
    return last(cluster);
  }

  private static Delivery last(SimCluster cluster) {
    List<Delivery> all = cluster.replica(1).delivered();
    return all.get(all.size() - 1);
  }
}
