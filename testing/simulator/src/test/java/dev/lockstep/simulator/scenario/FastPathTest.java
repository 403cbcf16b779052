package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.FastPath;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The fast path (RULES 66). */
class FastPathTest {
  private static final Predicate<Envelope> ACCEPTS = said -> said.is(Message.Accept.class);

  private static SimClusterBuilder group() {
    return SimCluster.withReplicas(4).window(8).rules(RulesVersion.NEWEST);
  }

  /** A client of a group that has had unanimous instances, and is at the start of a period. */
  private static ScriptedClient warm(SimCluster cluster) {
    ScriptedClient alice = Scenario.client(cluster, "alice");
    do {
      Scenario.serve(cluster, alice, 1);
      cluster.runFor(2 * FastPath.LONGEST_WAIT);
    } while (Scenario.last(cluster) % FastPath.PERIOD != 0);
    return alice;
  }

  private static long time(SimCluster cluster, ScriptedClient client, int calls) {
    long began = cluster.now();
    for (int i = 0; i < calls; i++) {
      cluster.runUntil(client.submit(KvOperation.add(1, 1))::hasResult);
    }
    return cluster.now() - began;
  }

  private static List<Bytes> signaturesOf(SimCluster cluster, int replica, long since) {
    return cluster
        .sent(ACCEPTS.and(said -> said.isFrom(replica) && said.isTo(0) && said.at() >= since))
        .stream()
        .map(said -> ((Message.Accept) said.message()).signature())
        .toList();
  }

  @Test
  void aCallIsAnsweredBeforeAnyAcceptAndCertifiedLater() {
    SimCluster cluster = group().start();
    ScriptedClient alice = warm(cluster);
    long before = Scenario.last(cluster);
    long since = cluster.now();

    time(cluster, alice, 1);
    assertThat(signaturesOf(cluster, 1, since)).isEmpty();
    assertThat(Scenario.last(cluster)).isEqualTo(before);

    cluster.runFor(2 * FastPath.LONGEST_WAIT);
    assertThat(Scenario.decided(cluster, 1, before + 1).certificate().votes()).hasSize(3);
    cluster.finish();
  }

  @Test
  void halfAWindowOfAcceptsSharesOneSignature() {
    SimCluster cluster = group().fsync(100).start();
    ScriptedClient alice = warm(cluster);
    long since = cluster.now();

    time(cluster, alice, 4);
    cluster.runFor(FastPath.LONGEST_WAIT / 4);

    List<Bytes> signatures = signaturesOf(cluster, 1, since);
    assertThat(signatures).hasSize(4);
    assertThat(
            signatures.stream()
                .map(each -> new Bytes(Arrays.copyOf(each.array(), AcceptSignatures.BYTES)))
                .distinct())
        .hasSize(1);
    cluster.finish();
  }

  @Test
  void anEarlierVersionAndTentativeRepliesKeepBothRounds() {
    for (SimClusterBuilder other :
        List.of(
            group().rules(RulesVersion.FOURTH),
            group()
                .limits(all -> all.with(Policy.DEFAULT.withReplies(Policy.Replies.TENTATIVE))))) {
      SimCluster cluster = other.start();
      time(cluster, Scenario.client(cluster, "alice"), 8);

      assertThat(cluster.count(Event.FAST_DECISION)).isZero();
      assertThat(signaturesOf(cluster, 1, 0)).isNotEmpty().noneMatch(AcceptSignatures::hasPath);
    }
  }

  @Test
  void anAnswerSurvivesATotalPowerCutAndTheLossOfTheLeader() {
    assertThat(readAfterPowerCut(Variant.standard())).isEqualTo(5);

    assertThatThrownBy(() -> readAfterPowerCut(Broken.mutant("writes-bind-nothing")))
        .hasMessageContaining("I5");
  }

  private static long readAfterPowerCut(Variant variant) {
    SimCluster cluster = group().variant(variant).start();
    ScriptedClient bob = Scenario.client(cluster, "bob");
    ScriptedClient alice = warm(cluster);
    cluster.runUntil(alice.submit(KvOperation.put(7, 5))::hasResult);

    IntStream.range(0, 4).forEach(id -> cluster.replica(id).cutPowerLosingUnsynced());
    cluster.drop(said -> said.message() instanceof Message.Write write && write.regency() == 0);
    IntStream.range(1, 4).forEach(id -> cluster.replica(id).restart());
    cluster.runUntil(bob.submit(KvOperation.put(8, 1))::hasResult);
    Call read = alice.read(7);
    cluster.runUntil(read::hasResult);
    cluster.finish();
    return read.result();
  }

  @Test
  void aReadWaitsForWhatOneReplicaMayHaveApplied() {
    assertThat(readBesideLoneDecision(Variant.standard()).hasResult()).isFalse();

    assertThatThrownBy(() -> readBesideLoneDecision(Broken.mutant("reads-pass-writes")))
        .hasMessageContaining("I19");
  }

  private static Call readBesideLoneDecision(Variant variant) {
    SimCluster cluster = group().variant(variant).start();
    ScriptedClient bob = Scenario.client(cluster, "bob");
    ScriptedClient alice = warm(cluster);
    long applied = cluster.count(Event.FAST_DECISION);
    cluster.drop(Scenario.write(Scenario.last(cluster) + 1, 0).and(said -> !said.isTo(3)));
    alice.submit(KvOperation.put(7, 5));
    cluster.runUntil(() -> cluster.count(Event.FAST_DECISION) == applied + 1);
    Call read = bob.read(7);
    cluster.runFor(Scenario.TIMEOUT / 4);
    return read;
  }

  @Test
  void aMemberThatWithholdsItsVotesCostsOneWaitInEachPeriod() {
    for (Predicate<Envelope> withheld :
        List.<Predicate<Envelope>>of(
            said -> said.isFrom(3),
            said -> said.isFrom(3) && (said.isTo(1) || !said.is(Message.Write.class)))) {
      long[] times =
          IntStream.of(RulesVersion.FOURTH, RulesVersion.NEWEST)
              .mapToLong(version -> {
                SimCluster cluster = group().rules(version).start();
                ScriptedClient alice = warm(cluster);
                cluster.drop(withheld);
                long took = time(cluster, alice, 4 * FastPath.PERIOD);
                assertThat(cluster.count(Event.FAST_PATH_MISSED)).isLessThanOrEqualTo(4);
                return took;
              })
              .toArray();

      assertThat(times[1]).isLessThan(times[0] * 105 / 100);
    }
  }

  @Test
  void checkpointsAreTakenAtTheirTurnsUnderLoad() {
    long[] taken =
        IntStream.of(RulesVersion.FOURTH, RulesVersion.NEWEST)
            .mapToLong(version -> {
              SimCluster cluster = group().rules(version).checkpoints(41, 4096).start();
              time(cluster, Scenario.client(cluster, "alice"), 100);
              cluster.runFor(Scenario.TIMEOUT);
              cluster.finish();
              return cluster.count(Event.CHECKPOINTED);
            })
            .toArray();

    assertThat(taken[1]).isPositive().isEqualTo(taken[0]);
  }

  @Test
  void aMemberThatIsAboutToStopHasTheCertificatesMadeAtOnce() {
    SimCluster cluster = group().start();
    ScriptedClient alice = warm(cluster);
    long before = Scenario.last(cluster);
    time(cluster, alice, 1);
    cluster.runFor(FastPath.LONGEST_WAIT / 10);

    cluster.replica(2).handOver();
    cluster.runFor(FastPath.LONGEST_WAIT / 2);

    assertThat(cluster.replica(2).lastDelivered()).isEqualTo(before + 1);
  }

  /** Replica 2 lacks the last WRITE, and gets its certificates before its own ACCEPTs leave. */
  @Test
  void aMemberCannotKeepTheOthersFromTheirCertificates() {
    SimCluster cluster = group().start();
    ScriptedClient alice = warm(cluster);
    long last = Scenario.last(cluster) + 4;
    cluster.drop(Scenario.write(last, 0).and(said -> said.isFrom(3) && said.isTo(2)));
    cluster.drop(ACCEPTS.and(said -> said.isFrom(3) && !said.isTo(2)));
    time(cluster, alice, 3);
    alice.submit(KvOperation.add(1, 1));
    cluster.runUntil(
        () -> !cluster.sent(Scenario.write(last, 0).and(said -> said.isFrom(2))).isEmpty());
    cluster.replica(2).stallDisk(FastPath.LONGEST_WAIT / 4);

    cluster.runFor(FastPath.LONGEST_WAIT);

    assertThat(cluster.replica(0).lastDelivered()).isEqualTo(last);
  }

  @Test
  void aMemberThatLosesItsStateStillSendsTheAcceptThatItOwes() {
    SimCluster cluster = group().withStore().checkpoints(1000, 4096).start();
    ScriptedClient alice = warm(cluster);
    long before = Scenario.last(cluster);
    cluster.drop(ACCEPTS.and(said -> said.isFrom(3)));
    time(cluster, alice, 1);

    cluster.replica(2).loseState();
    cluster.runFor(2 * FastPath.LONGEST_WAIT);

    assertThat(cluster.replica(0).lastDelivered()).isEqualTo(before + 1);
  }
}
