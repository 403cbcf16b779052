package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.script.RawClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counterexample T5. A faulty client sends one operation to some replicas and another one under the
 * same session and sequence to the others, the leader among them. The leader's proposal is valid
 * everywhere, whatever a replica received itself: who holds the other variant must WRITE it all the
 * same, drops its own at delivery, and has no reason to suspect anybody.
 */
class VariantsOfOneSequenceTest {
  private static final long KEY = KvOperation.FIRST_BYZANTINE_KEY;

  private SimCluster cluster;
  private RawClient client;
  private Request x;
  private Request y;

  private void play(SimClusterBuilder builder, List<Integer> getX) {
    cluster = builder.start();
    client = cluster.rawClient();
    client.open();
    Scenario.settle(cluster);
    x = client.request(1, KvOperation.put(KEY, 1));
    y = client.request(1, KvOperation.put(KEY, 2));
    List<Integer> getY = new ArrayList<>(List.of(0, 1, 2, 3));
    getY.removeAll(getX);
    client.send(getX, x);
    cluster.runFor(1_000);
    client.send(getY, y);
    cluster.runFor(10 * TIMEOUT);
  }

  private void assertThatYIsExecutedAndNobodySuspected() {
    for (int replica = 0; replica < 4; replica++) {
      assertThat(cluster.replica(replica).regency()).isZero();
      assertThat(cluster.replica(replica).pendingRequests()).isZero();
      assertThat(cluster.replica(replica).lastDelivered()).isEqualTo(Scenario.last(cluster));
    }
    assertThat(client.answeredBy(y)).containsExactly(0, 1, 2, 3);
    assertThat(client.repliesOf(1))
        .anyMatch(reply ->
            reply.requestDigest().equals(x.digest()) && reply.outcome() == Outcome.CONFLICT);
    cluster.finish();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oneReplicaWithTheOtherVariantVotesForTheLeadersOne(boolean signed) {
    play(group(signed), List.of(1));
    assertThatYIsExecutedAndNobodySuspected();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void twoReplicasWithTheOtherVariantVoteForTheLeadersOne(boolean signed) {
    play(group(signed), List.of(1, 2));
    assertThatYIsExecutedAndNobodySuspected();
  }

  private static SimClusterBuilder group(boolean signed) {
    SimClusterBuilder builder = SimCluster.withReplicas(4);
    return signed ? builder : builder.unsigned();
  }

  @Test
  void theClientCanDeposeLeadersIfWhatOthersHaveIsHeldAgainstThem() {
    play(
        SimCluster.withReplicas(4)
            .variant(Broken.mutant("unknown-request-blames-leader"))
            .unchecked(),
        List.of(1, 2));
    assertThat(Scenario.regency(cluster)).isPositive();
  }

  /** Trace F85. Each leader may fall once, before it has greylisted the client. */
  @ParameterizedTest
  @ValueSource(ints = {4, 7})
  void aThirdVariantThatOthersVouchForDeposesNoLeader(int replicas) {
    assertThat(changesByThirdVariants(SimCluster.withReplicas(replicas))).isZero();
    cluster.finish();
  }

  @Test
  void theClientCanDeposeEveryLeaderThatHoldsOnlyTwoVariants() {
    SimClusterBuilder broken =
        SimCluster.withReplicas(4).variant(Broken.mutant("two-variants-only")).unchecked();
    assertThat(changesByThirdVariants(broken)).isPositive();
  }

  /** The leader changes in as many rounds as there are replicas, after as many to learn. */
  private long changesByThirdVariants(SimClusterBuilder builder) {
    cluster = builder.unsigned().start();
    client = cluster.rawClient();
    client.open();
    Scenario.settle(cluster);
    int size = cluster.size();
    for (int sequence = 1; sequence <= size; sequence++) {
      sendThreeVariants(sequence);
    }
    long before = Scenario.regency(cluster);
    for (int sequence = size + 1; sequence <= 2 * size; sequence++) {
      sendThreeVariants(sequence);
    }
    return Scenario.regency(cluster) - before;
  }

  private void sendThreeVariants(int sequence) {
    int leader = (int) (Scenario.regency(cluster) % cluster.size());
    client.send(leader, client.request(sequence, KvOperation.put(KEY, 1)));
    client.send(leader, client.request(sequence, KvOperation.put(KEY, 2)));
    Request z = client.request(sequence, KvOperation.put(KEY, 3));
    client.send(everybody().filter(id -> id != leader).boxed().toList(), z);
    cluster.runFor(TIMEOUT);
    cluster.runUntil(
        () -> everybody().allMatch(id -> cluster.replica(id).pendingRequests() == 0),
        100 * TIMEOUT);
    cluster.runFor(TIMEOUT);
  }

  private IntStream everybody() {
    return IntStream.range(0, cluster.size());
  }
}
