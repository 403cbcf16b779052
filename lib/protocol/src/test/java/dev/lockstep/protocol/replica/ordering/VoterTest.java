package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.rules.SelectionRule.Choice;
import dev.lockstep.protocol.rules.SelectionRule.Kind;
import dev.lockstep.protocol.rules.SelectionRule.Outcome;
import dev.lockstep.protocol.view.Views;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VoterTest {
  private final Parts parts = new Parts(1, Views.byzantine(4, 1, 4));
  private final PartFixture facts = parts.facts;
  private final Voter voter = parts.voter;

  private Batch batch(long instance, long inRegency, long timestamp, Request... requests) {
    Batch empty = facts.emptyBatch(instance, inRegency);
    Batch.Header header = empty.header();
    return new Batch(
        new Batch.Header(
            header.view(), instance, timestamp, header.nonceSeed(), inRegency, header.ancestor()),
        List.of(requests).stream().map(Request::reference).toList());
  }

  private Slot propose(Batch batch) {
    long inRegency = batch.header().proposedInRegency();
    voter.onPropose(new Propose(batch.instance(), inRegency, batch, List.of()), facts.clock.now());
    return facts.window.slotOrNull(batch.instance());
  }

  @Test
  void aValidProposalIsVotedFor() {
    Slot slot = propose(batch(1, 0, PartFixture.WALL));
    assertThat(slot.consensus.votedIn()).isZero();
    assertThat(facts.records).as("durable before it leaves").hasSize(1);
    assertThat(facts.sent).isEmpty();
  }

  @Test
  void aProposalWhoseBodyIsMissingWaitsForIt() {
    Request request = Parts.request(1);
    Slot slot = propose(batch(1, 0, PartFixture.WALL, request));
    assertThat(slot.consensus.votedIn()).isNegative();
    assertThat(slot.questions.next).isPositive();
    parts.offer(request);
    voter.advance();
    assertThat(slot.consensus.votedIn()).isZero();
    assertThat(slot.questions.next).isZero();
  }

  @Test
  void bundlesBringNoMoreCommandsIntoABatchThanItMayHave() {
    int fit = facts.views.newest().limits().batchCommands() / Bundle.MOST;
    Bytes operation = Bundle.of(new byte[Bundle.MOST][0]);
    Request[] bundles = new Request[2 * fit + 1];
    for (int i = 0; i < bundles.length; i++) {
      ClientId client = new ClientId(0, i);
      bundles[i] =
          new Request(
              Request.Kind.ORDERED, client, 1L << 40, 1, operation, Bundle.MOST, Bytes.EMPTY);
      parts.offer(bundles[i]);
    }
    Slot full = propose(batch(1, 0, PartFixture.WALL, Arrays.copyOf(bundles, fit)));
    assertThat(full.consensus.votedIn()).isZero();
    Slot overfull =
        propose(batch(2, 0, PartFixture.WALL, Arrays.copyOfRange(bundles, fit, bundles.length)));
    assertThat(overfull.consensus.votedIn()).isNegative();
  }

  @Test
  void onlyWhatWasTouchedIsLookedAtAgain() {
    Request awaited = Parts.request(1);
    propose(batch(1, 0, PartFixture.WALL, awaited));
    propose(batch(2, 0, PartFixture.WALL, Parts.request(2)));
    voter.advance();
    parts.looks.clear();
    voter.advance();
    assertThat(parts.looks).as("nothing was touched").isEmpty();
    parts.offer(Parts.request(3));
    voter.advance();
    assertThat(parts.looks).as("a request that no value names").isEmpty();
    parts.offer(awaited);
    voter.advance();
    assertThat(parts.looks).containsExactly(1L);
    facts.work.touchAll();
    voter.advance();
    assertThat(parts.looks).containsExactly(1L, 2L);
  }

  @Test
  void aBodyThatSeveralValuesNameTouchesAll() {
    Request shared = Parts.request(1);
    propose(batch(1, 0, PartFixture.WALL, shared));
    propose(batch(2, 0, PartFixture.WALL, shared));
    voter.advance();
    parts.looks.clear();
    parts.offer(shared);
    voter.advance();
    assertThat(parts.looks).containsExactly(1L, 2L);
  }

  @Test
  void aWrongClockIsNoReasonToSuspect() {
    long far = facts.view.limits().clockBoundMicros() + 1;
    Slot slot = propose(batch(1, 0, PartFixture.WALL + far));
    assertThat(slot.consensus.votedIn()).isNegative();
    assertThat(facts.counted).contains(Event.WAITING_PROPOSAL);
    assertThat(facts.suspicions).isEmpty();
  }

  @Test
  void aMalformedProposalIsOneToSuspect() {
    Batch good = batch(1, 0, PartFixture.WALL);
    Batch bad =
        new Batch(
            new Batch.Header(
                9, 1, PartFixture.WALL, good.header().nonceSeed(), 0, good.header().ancestor()),
            List.of());
    propose(bad);
    assertThat(facts.suspicions).containsExactly("its proposal is malformed");
    assertThat(facts.window.slotOrNull(1).proposal).isNull();
  }

  @Test
  void aSecondProposalIsCountedAndIgnored() {
    Slot slot = propose(batch(1, 0, PartFixture.WALL));
    propose(batch(1, 0, PartFixture.WALL + 1));
    assertThat(facts.counted).containsExactly(Event.DOUBLE_PROPOSE);
    assertThat(slot.values).hasSize(1);
  }

  @Test
  void aProposalOfTheNextRegencyWaitsForItsSync() {
    Slot slot = propose(batch(1, 2, PartFixture.WALL));
    facts.regency.install(2);
    voter.onInstalled(2);
    voter.advance();
    assertThat(slot.proposal).isNull();
    facts.regency.sync(new Outcome(0, 0, new TreeMap<>()));
    voter.onSynced(List.of());
    voter.advance();
    assertThat(slot.consensus.votedIn()).isEqualTo(2);
  }

  @Test
  void aRequestThatIsDecidedElsewhereIsNotVotedForAgain() {
    Request request = Parts.request(1);
    parts.offer(request);
    Batch other = batch(2, 0, PartFixture.WALL, request);
    Slot decided = facts.window.open(2);
    facts.values.add(decided, other);
    decided.consensus.decide(PartFixture.certificate(other));
    Slot slot = propose(batch(1, 0, PartFixture.WALL, request));
    assertThat(slot.consensus.votedIn()).isNegative();
    assertThat(facts.counted).contains(Event.WAITING_PROPOSAL);
  }

  @Test
  void anInstalledRegencyVoidsWhatWasProposed() {
    Slot slot = propose(batch(1, 0, PartFixture.WALL + facts.view.limits().clockBoundMicros() + 1));
    facts.regency.install(1);
    voter.onInstalled(1);
    assertThat(slot.proposal).isNull();
    assertThat(slot.values).as("it wrote nothing").isEmpty();
  }

  @Test
  void whatThisReplicaWroteStays() {
    Slot slot = propose(batch(1, 0, PartFixture.WALL));
    facts.regency.install(1);
    voter.onInstalled(1);
    assertThat(slot.values).hasSize(1);
  }

  /**
   * It will be bound again, and perhaps one replica alone has it: who asks for it anew in each
   * regency does not have it in time (seed 34001755).
   */
  @Test
  void aValueThatSyncBoundStaysInTheNextRegencyToo() {
    Batch bound = batch(1, 0, PartFixture.WALL);
    Batch other = batch(1, 0, PartFixture.WALL + 1);
    facts.regency.install(1);
    voter.onInstalled(1);
    facts.regency.sync(
        new Outcome(0, 1, new TreeMap<>(Map.of(1L, new Choice(Kind.BOUND, bound.digest())))));
    facts.values.add(facts.window.open(1), bound);
    facts.values.add(facts.window.open(1), other);
    facts.regency.install(2);
    voter.onInstalled(2);
    assertThat(facts.window.open(1).values).containsOnlyKeys(bound.digest());
    facts.regency.install(3);
    voter.onInstalled(3);
    assertThat(facts.window.open(1).values).containsOnlyKeys(bound.digest());
  }

  @Test
  void whatSyncBoundIsVotedForAndHolesAreFilled() {
    Batch bound = batch(2, 0, PartFixture.WALL);
    facts.regency.install(1);
    voter.onInstalled(1);
    facts.regency.sync(
        new Outcome(
            0,
            2,
            new TreeMap<>(
                Map.of(
                    1L, new Choice(Kind.NOOP, null), 2L, new Choice(Kind.BOUND, bound.digest())))));
    voter.onSynced(List.of());
    voter.advance();
    assertThat(facts.consensus(1).votedIn()).isEqualTo(1);
    assertThat(facts.consensus(2).votedIn()).as("the value is missing").isNegative();
    assertThat(facts.window.open(2).questions.next).isPositive();
    parts.decisions.onValue(bound);
    voter.advance();
    assertThat(facts.consensus(2).votedFor()).isEqualTo(bound.digest());
  }
}
