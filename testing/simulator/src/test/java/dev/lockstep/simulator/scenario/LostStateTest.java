package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.ScriptedReplica;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The service of a running replica loses its state (RULES 50). */
@NullMarked
class LostStateTest {
  private static final int PERIOD = 12;

  private static SimCluster start(SimClusterBuilder group) {
    SimCluster cluster = group.withStore().batchOf(1).checkpoints(PERIOD, 64).start();
    Scenario.serve(cluster, Scenario.client(cluster, "alice"), 4 * PERIOD + 1);
    cluster.runFor(SECOND);
    return cluster;
  }

  /** No peer has a checkpoint beyond its last delivery, and none can get there without it. */
  @ParameterizedTest
  @CsvSource({"4, 0", "4, 1", "3, 0", "3, 1"})
  void anIdleGroupThatNeedsTheReplicaGivesItAnEarlierState(int size, int id) {
    SimClusterBuilder group = SimCluster.withReplicas(size);
    SimCluster cluster = start(size == 3 ? group.crashMode() : group);
    ScriptedReplica replica = cluster.replica(id);
    cluster.replica(2).crash();

    replica.loseState();
    cluster.runUntil(() -> replica.count(Event.TRANSFER_DONE) == 1, 5 * SECOND);
    Scenario.serve(cluster, cluster.client("alice"), 3);
    replica.crash();
    replica.restart();
    Scenario.serve(cluster, cluster.client("alice"), 3);
    cluster.finish();
  }

  @Test
  void itIsSilentUntilItHasDeliveredAgainWhatItVotedOn() {
    SimCluster cluster = start(SimCluster.withReplicas(3).crashMode());
    ScriptedReplica replica = cluster.replica(1);
    long last = replica.lastDelivered();
    MessageRule slow = cluster.drop(said -> said.isTo(1) && said.is(Message.Decision.class));

    replica.loseState();
    cluster.runUntil(() -> replica.count(Event.TRANSFER_DONE) == 1, 5 * SECOND);
    assertThat(replica.lastDelivered()).isLessThan(last);
    assertThat(replica.isLearner()).isTrue();

    slow.stop();
    cluster.runUntil(() -> !replica.isLearner(), 30 * SECOND);
    assertThat(replica.lastDelivered()).isGreaterThanOrEqualTo(last);
    cluster.finish();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ASKING", "CONTENT", "INSTALLING", "PUBLISHING"})
  void aSecondLossDuringTheTransferIsRepaired(String phase) {
    SimCluster cluster = start(SimCluster.withReplicas(4).fsync(1_000).install(1_000));
    ScriptedReplica replica = cluster.replica(1);
    cluster.replica(2).crash();

    replica.loseState();
    cluster.runUntil(() -> replica.describe().contains("transfer " + phase), 5 * SECOND);
    replica.loseState();
    cluster.runUntil(cluster.client("alice").submit(KvOperation.add(7, 1))::hasResult, 30 * SECOND);

    // Only a state that was installed before the loss is lost with it.
    assertThat(replica.count(Event.TRANSFER_INSTALLED))
        .isEqualTo(phase.equals("PUBLISHING") ? 2 : 1);
    Scenario.serve(cluster, cluster.client("alice"), 3);
    cluster.finish();
  }

  /** The losses meet open instances, checkpoints that are being taken, and unverified states. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aLossAtAnyMomentIsRepaired(int id) {
    SimCluster cluster = start(SimCluster.withReplicas(4).window(4));
    ScriptedClient alice = cluster.client("alice");
    ScriptedReplica replica = cluster.replica(id);
    for (int round = 0; round < 30; round++) {
      List<Call> calls =
          IntStream.range(0, 8).mapToObj(i -> alice.submit(KvOperation.add(7, 1))).toList();
      cluster.runFor(300L * round);
      long installed = replica.count(Event.TRANSFER_INSTALLED);
      replica.loseState();
      cluster.runUntil(() -> replica.count(Event.TRANSFER_INSTALLED) > installed, 30 * SECOND);
      cluster.runFor(400L * round);
      replica.loseState();
      cluster.runUntil(() -> calls.stream().allMatch(Call::hasResult), 30 * SECOND);
      cluster.runFor(SECOND / 10);
      cluster.runUntil(() -> !replica.isLearner(), 30 * SECOND);
    }
    cluster.replica(2).crash();
    Scenario.serve(cluster, alice, 3);
    cluster.finish();
  }
}
