package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedReplica;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Trace F83. All replicas stop during a leader change that only some have installed. The others
 * forget their STOPs, and after the start no client sends a request that would time the leader.
 */
class InterruptedLeaderChangeTest {
  private static final long SETTLE_MICROS = 5_000_000;

  @ParameterizedTest(name = "{0} replicas, {1} ahead")
  @CsvSource({"4, 1", "4, 2", "7, 1", "7, 2"})
  void theGroupReunitesWhicheverReplicaLosesItsDisk(int size, int ahead) {
    for (int lost = 0; lost < size; lost++) {
      SimCluster cluster = interrupted(SimCluster.withReplicas(size), ahead);
      startWithEmptyDisk(cluster, lost);
      assertThat(cluster.replica(lost).count(Event.RECOVERED)).as(cluster::describe).isOne();
      assertOneRegency(cluster);
    }
  }

  @ParameterizedTest(name = "{0} replicas, {1} ahead")
  @CsvSource({"4, 1", "4, 2", "7, 1", "7, 2"})
  void theGroupReunitesWhicheverReplicaStaysDown(int size, int ahead) {
    for (int down = 0; down < size; down++) {
      SimCluster cluster = interrupted(SimCluster.withReplicas(size), ahead);
      for (int id = 0; id < size; id++) {
        if (id != down) {
          cluster.replica(id).restart();
        }
      }
      cluster.runFor(SETTLE_MICROS);
      assertOneRegency(cluster);
    }
  }

  /** The leader has heard nothing and runs on, so it has no reason to abdicate. */
  @Test
  void aFollowerRecoversUnderALeaderThatMissedTheChange() {
    SimCluster cluster = written(SimCluster.withReplicas(4).ignoring("I12"));
    final MessageRule loss = cluster.drop(sent -> sent.isFrom(1) && !sent.isTo(1));
    // These stand for STOPs that their senders have forgotten. I12 would call them forged.
    for (int id : List.of(2, 3)) {
      cluster.inject(id, 1, new Message.Stop(1));
    }
    cluster.runFor(100_000);
    assertThat(cluster.replica(1).regency()).isOne();
    cluster.replica(3).loseDisk();
    loss.stop();
    cluster.replica(3).restart();
    cluster.runFor(SETTLE_MICROS);
    assertThat(cluster.replica(3).count(Event.RECOVERED)).as(cluster::describe).isOne();
    assertOneRegency(cluster);
  }

  @Test
  void withoutTheRuleTheOldLeaderNeverRecovers() {
    SimCluster cluster =
        interrupted(SimCluster.withReplicas(4).variant(Broken.mutant("split-unnoticed")), 1);
    startWithEmptyDisk(cluster, 0);
    assertThat(cluster.replica(0).isLearner()).isTrue();
    assertThat(cluster.replica(1).isSynced()).isFalse();
  }

  @Test
  void aMemberThatPretendsToBeAheadDeposesNobody() {
    SimCluster cluster = written(SimCluster.withReplicas(4).puppet(3));
    long last = cluster.replica(0).lastDelivered();
    for (int i = 0; i < 500; i++) {
      cluster.puppet(3).send(List.of(0, 1, 2), new Message.Status(0, 1, 2, false, last, 0));
      cluster.runFor(SETTLE_MICROS / 500);
    }
    assertThat(cluster.count(Event.SUSPECTED_LEADER)).isZero();
    cluster.finish();
  }

  private static SimCluster written(SimClusterBuilder builder) {
    SimCluster cluster = builder.start();
    cluster.client("alice").submit(KvOperation.put(1, 10));
    cluster.runUntilReplied("alice");
    cluster.runFor(100_000);
    return cluster;
  }

  /** A stopped group in which replicas 1 to {@code ahead} have promised regency 1. */
  private static SimCluster interrupted(SimClusterBuilder builder, int ahead) {
    SimCluster cluster = written(builder);
    final MessageRule loss =
        cluster.drop(
            sent -> !sent.isFrom(0) && IntStream.rangeClosed(1, ahead).noneMatch(sent::isTo));
    cluster.replica(0).handOver();
    cluster.runFor(100_000);
    assertThat(running(cluster)).filteredOn(replica -> replica.regency() == 1).hasSize(ahead);
    running(cluster).forEach(ScriptedReplica::crash);
    cluster.runFor(100_000);
    loss.stop();
    return cluster;
  }

  private static void startWithEmptyDisk(SimCluster cluster, int lost) {
    cluster.replica(lost).loseDisk();
    IntStream.range(0, cluster.size()).forEach(id -> cluster.replica(id).restart());
    cluster.runFor(SETTLE_MICROS);
  }

  private static void assertOneRegency(SimCluster cluster) {
    long regency = running(cluster).get(0).regency();
    assertThat(running(cluster))
        .as(cluster::describe)
        .allMatch(replica -> replica.isSynced() && replica.regency() == regency);
    cluster.finish();
  }

  private static List<ScriptedReplica> running(SimCluster cluster) {
    return IntStream.range(0, cluster.size())
        .mapToObj(cluster::replica)
        .filter(ScriptedReplica::isUp)
        .toList();
  }
}
