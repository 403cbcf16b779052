package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.Puppet;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What keys are worth that were a quorum of an old view. Their holders keep to the protocol as long
 * as that view is in force. In the view that is in force, one member of four lies.
 */
class KeysOfOldViewsTest {
  private static final int LIAR = 2;
  private static final List<Integer> OLD_QUORUM = List.of(0, 1, LIAR);

  private static final long HIGHEST_REGENCY = Long.MAX_VALUE / 4;

  private SimCluster cluster;
  private ScriptedClient alice;

  /**
   * {0, 1, 2, 3} becomes {2, 3, 4, 5}; 0 and 1 are switched off, and their keys get to the liar.
   */
  private void replaceTwo() {
    cluster =
        SimCluster.withReplicas(4).joiners(3).puppet(0).puppet(1).puppet(LIAR).unchecked().start();
    OLD_QUORUM.forEach(id -> cluster.puppet(id).lets(any -> true));
    alice = Scenario.client(cluster, "alice");
    Scenario.serve(cluster, alice, 3);
    cluster.replace(0, 4);
    cluster.replace(1, 5);
    Scenario.serve(cluster, alice, 10);
    cluster.isolate(0);
    cluster.isolate(1);
  }

  /**
   * A SYNC of view 0 from before instance 1, for a regency that the liar leads now and for ever.
   */
  private void syncFromThePast(int liar, List<Integer> keys) {
    View now = cluster.manager().view();
    long regency = HIGHEST_REGENCY;
    while (now.leader(regency) != liar || !keys.contains(cluster.view().leader(regency))) {
      regency--;
    }
    Message.Sync sync = syncOfFirstView(keys, regency);
    List<Integer> correct =
        now.members().stream().map(View.Member::replica).filter(id -> id != liar).toList();
    cluster.puppet(liar).send(correct, sync);
    cluster.runFor(10_000);
    cluster.isolate(liar);
    for (int id : correct) {
      cluster.replica(id).crash();
      cluster.replica(id).restart();
    }
  }

  @Test
  void theyStartNoRegencyAtMembersThatAreUpToDate() {
    replaceTwo();

    syncFromThePast(LIAR, OLD_QUORUM);

    cluster.runUntil(alice.submit(KvOperation.put(1, 5))::hasResult, 30 * SECOND);
  }

  /** No key is stolen: the founder of a group that grew from one to four is its one liar. */
  @Test
  void norDoesTheFounderAlone() {
    growFromOne();

    syncFromThePast(0, List.of(0));

    cluster.runUntil(alice.submit(KvOperation.put(1, 5))::hasResult, 30 * SECOND);
  }

  /** The joiner has all certified views, and every true decision from 2 on names the true first. */
  @Test
  void theyGiveAJoinerNoOtherPast() {
    replaceTwo();
    Batch other = Batch.noop(0, 1, Digest.ZERO);
    List<Certificate.Vote> votes = new ArrayList<>();
    for (int id : OLD_QUORUM) {
      votes.add(
          new Certificate.Vote(id, cluster.puppet(id).accept(0, 1, 0, other.digest()).signature()));
    }
    Message.Decision forged =
        new Message.Decision(other, new Certificate(1, 0, other.digest(), votes), List.of());
    MessageRule slower = cluster.drop(m -> m.isTo(6) && m.is(Message.Decision.class));
    cluster.change(now -> now.withLearner(new View.Member(6, 1)));
    cluster.runFor(50_000);
    cluster.inject(LIAR, 6, forged);
    cluster.runFor(5_000);
    slower.stop();

    for (int i = 0; i < 100 && !cluster.manager().isReady(6); i++) {
      cluster.manager().look();
      cluster.runFor(20_000);
    }

    if (cluster.manager().isReady(6)) {
      assertThat(executed(6))
          .as("commands executed by who says it is ready")
          .isEqualTo(executed(3));
    }
  }

  private int executed(int replica) {
    return cluster.replica(replica).delivered().stream().mapToInt(d -> d.commands().size()).sum();
  }

  /** One key is enough for this. */
  @Test
  void whoWasRemovedIsToldNothingOfWhatComesLater() {
    cluster = SimCluster.withReplicas(4).joiners(1).puppet(0).start();
    Puppet removed = cluster.puppet(0);
    removed.lets(any -> true);
    alice = Scenario.client(cluster, "alice");
    cluster.replace(0, 4);
    cluster.runFor(60 * SECOND);
    long later = Scenario.last(cluster) + 1;
    cluster.runUntil(alice.submit(KvOperation.put(1, 4711))::hasResult, 10 * SECOND);

    removed.send(2, new Message.FetchDecisions(later, later, 1 << 20, null));
    cluster.runFor(SECOND);

    assertThat(
            cluster.sent(m -> m.isTo(0) && m.is(Message.Decision.class) && m.instance() >= later))
        .isEmpty();
  }

  @Test
  void whoWasRemovedGetsNoProposalsOrCheckpointsButHearsOfItsRemoval() {
    cluster = SimCluster.withReplicas(4).joiners(1).checkpoints(4, 256).puppet(0).start();
    Puppet removed = cluster.puppet(0);
    removed.lets(any -> true);
    alice = Scenario.client(cluster, "alice");
    cluster.replace(0, 4);
    long since = cluster.now();
    Scenario.serve(cluster, alice, 12);
    removed.send(2, new Message.FetchOffers());
    for (long t = Scenario.last(cluster) - 8; t <= Scenario.last(cluster); t++) {
      removed.send(2, new Message.FetchPiece(t, Message.FetchPiece.MANIFEST));
    }
    cluster.runFor(SECOND);

    List<Message> told =
        cluster.sent(m -> m.at() > since && m.isFrom(2) && m.isTo(0)).stream()
            .map(m -> m.message())
            .toList();
    assertThat(told)
        .anyMatch(Message.Status.class::isInstance)
        .noneMatch(Message.InstanceMessage.class::isInstance)
        .noneMatch(Message.ManifestOf.class::isInstance)
        .filteredOn(Message.Offers.class::isInstance)
        .singleElement()
        .satisfies(offers -> assertThat(((Message.Offers) offers).offers()).isEmpty());
  }

  private Message.Sync syncOfFirstView(List<Integer> keys, long regency) {
    List<Message.SignedTestimony> entries = new ArrayList<>();
    for (int id : keys) {
      entries.add(
          Scenario.claim(cluster, id, regency, 0, List.of(), List.of(), List.of()).testimony());
    }
    return Scenario.makeSync(cluster, cluster.view().leader(regency), regency, entries, List.of());
  }

  private void growFromOne() {
    cluster = SimCluster.withReplicas(1).joiners(3).puppet(0).withPushes().unchecked().start();
    cluster.puppet(0).lets(any -> true);
    alice = cluster.client("alice");
    Scenario.serve(cluster, alice, 3);
    for (int id = 1; id <= 3; id++) {
      View.Member joiner = new View.Member(id, 1);
      cluster.follow(id);
      cluster.change(now -> now.withMember(joiner));
    }
    cluster.change(now -> now.withFaults(1));
    Scenario.serve(cluster, alice, 10);
  }

  /** A member that was down still trusts view 0. With the liar it would be f+1 for any regency. */
  @Test
  void theyDoNotUseUpTheRegenciesThroughAMemberThatSlept() {
    cluster =
        SimCluster.withReplicas(4).joiners(3).puppet(0).puppet(1).puppet(LIAR).unchecked().start();
    OLD_QUORUM.forEach(id -> cluster.puppet(id).lets(any -> true));
    cluster.manager();
    cluster.runFor(50_000);
    cluster.replica(3).crash();
    cluster.replace(0, 4);
    cluster.replace(1, 5);
    long regency = HIGHEST_REGENCY - (cluster.view().leader(HIGHEST_REGENCY) == 3 ? 1 : 0);
    cluster.drop(m -> m.isTo(3) && m.is(Message.Views.class));
    cluster.replica(3).restart();
    cluster.runFor(20_000);

    cluster.puppet(LIAR).send(3, syncOfFirstView(OLD_QUORUM, regency));
    cluster.runFor(SECOND);

    assertThat(cluster.replica(3).regency()).isLessThan(1000);
  }

  /** A push names no view, and the founder with its victim would be f+1. */
  @Test
  void aMemberThatReplaysAForgedPastPushesNothing() {
    growFromOne();
    final Record.Decided one = Scenario.decided(cluster, 1, 1);
    Record.Decided two = Scenario.decided(cluster, 1, 2);
    Request real = two.bodies().get(0);
    Request invented =
        new Request(
            Request.Kind.ORDERED,
            real.client(),
            real.session(),
            real.sequence(),
            KvOperation.add(8, 666).encode(),
            Bytes.EMPTY);
    Batch other = new Batch(two.batch().header(), List.of(invented.reference()));
    Bytes signature = cluster.puppet(0).accept(0, 2, 0, other.digest()).signature();
    final Certificate forged =
        new Certificate(2, 0, other.digest(), List.of(new Certificate.Vote(0, signature)));
    cluster.drop(m -> m.isTo(3) && m.is(Message.Decision.class));
    cluster.replica(3).loseDisk();
    cluster.replica(3).restart();
    cluster.runFor(SECOND / 5);
    final long since = cluster.now();

    cluster.inject(0, 3, new Message.Decision(one.batch(), one.certificate(), one.bodies()));
    cluster.inject(0, 3, new Message.Decision(other, forged, List.of(invented)));
    cluster.runFor(20_000);

    assertThat(cluster.replica(3).lastDelivered()).isEqualTo(2);
    assertThat(cluster.sent(m -> m.isFrom(3) && m.at() >= since && m.is(Message.Push.class)))
        .isEmpty();
  }
}
