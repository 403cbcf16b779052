package dev.lockstep.protocol.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Early;
import dev.lockstep.protocol.replica.facts.Handover;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TransferRule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A laggard asks many for a little each, and leaves out who is of no use. */
class DecisionFetcherTest {
  private static final long FETCH = 50_000;

  private final PartFixture facts = new PartFixture(2);
  private final Early early = new Early(PartFixture.W, 4, facts.log);
  private final DecisionFetcher fetcher =
      new DecisionFetcher(
          facts.self,
          facts.genesis,
          facts.views,
          facts.clock,
          facts.out,
          facts.log,
          facts.window,
          early,
          facts.pool,
          facts.timeouts,
          new Handover(2, facts.views, facts.log, facts.peers, facts.voice, TransferRule.STANDARD),
          ProgressRule.STANDARD,
          FETCH,
          PartFixture.PERIOD);

  private List<Message.FetchDecisions> questions() {
    return facts.takeSent().stream()
        .filter(message -> message instanceof Message.FetchDecisions)
        .map(message -> (Message.FetchDecisions) message)
        .toList();
  }

  @Test
  void aLittleBehindIsNoReasonToAsk() {
    fetcher.start();
    fetcher.onClaim(1, 2L * PartFixture.W);
    assertThat(facts.sent).isEmpty();
  }

  @Test
  void hasATimerOfItsOwnOnlyWhileSomebodyIsAhead() {
    fetcher.start();
    facts.at(FETCH);
    fetcher.onTime();
    assertThat(fetcher.nextDeadline()).isEqualTo(Timers.NEVER);
    fetcher.onClaim(1, 1);
    facts.at(FETCH + PartFixture.PERIOD);
    fetcher.onTime();
    assertThat(questions()).hasSize(1);
    assertThat(fetcher.nextDeadline()).isEqualTo(2 * FETCH + PartFixture.PERIOD);
  }

  @Test
  void asksForDifferentRangesUpToABound() {
    fetcher.start();
    fetcher.onClaim(1, 1000);
    fetcher.onClaim(3, 1000);
    List<PartFixture.Sent> sent = List.copyOf(facts.sent);
    List<Message.FetchDecisions> questions = questions();
    assertThat(questions).hasSize(4);
    assertThat(questions)
        .extracting(Message.FetchDecisions::from)
        .containsExactly(1L, 65L, 129L, 193L);
    assertThat(sent).extracting(PartFixture.Sent::to).contains(1);
  }

  @Test
  void anAnswerMakesRoomForTheNextQuestion() {
    fetcher.start();
    fetcher.onClaim(1, 1000);
    questions();
    fetcher.onDecision(1, 1);
    fetcher.onFetched(1, new Message.Fetched(1, 65, 1, 1000));
    assertThat(questions()).hasSize(1);
    // An answer to nothing changes nothing.
    fetcher.onFetched(3, new Message.Fetched(1, 65, 1, 1000));
    assertThat(questions()).isEmpty();
  }

  /** What was kept for instances that can be decided now is decided. */
  private void deliver(long last) {
    facts.deliverUpTo(last);
    for (long t = last + 1; t <= last + PartFixture.W; t++) {
      Slot slot = facts.window.open(t);
      ((PartFixture.Stub) slot.consensus).decision = facts.chain.certificate(t);
      facts.values.add(slot, facts.chain.batch(t));
    }
  }

  /** Once it asked for as many as had just been delivered, and was slower than the group. */
  @Test
  void goesOnAskingForManyAtATime() {
    fetcher.start();
    fetcher.onClaim(1, 1000);
    questions();
    for (long t = 1; t <= 64; t++) {
      fetcher.onDecision(1, t);
      early.keepDecision(
          1,
          new Message.Decision(facts.chain.batch(t), facts.chain.certificate(t), List.of()),
          () -> {});
    }
    deliver(10);
    fetcher.onFetched(1, new Message.Fetched(1, 65, 1, 1000));
    fetcher.onDelivered();
    assertThat(questions()).isEmpty();
    for (int t = 11; t <= 40; t++) {
      deliver(t);
      fetcher.onDelivered();
    }
    assertThat(questions())
        .singleElement()
        .satisfies(asked -> assertThat(asked.to() - asked.from()).isGreaterThanOrEqualTo(31));
  }

  @Test
  void theSilentAreReplaced() {
    fetcher.start();
    fetcher.onClaim(1, 100);
    questions();
    fetcher.onClaim(3, 100);
    assertThat(questions()).isEmpty();
    facts.at(4 * FETCH);
    fetcher.onClaim(3, 100);
    fetcher.onTime();
    assertThat(facts.counted).contains(Event.SOURCE_REPLACED);
    assertThat(facts.sent).isNotEmpty().extracting(PartFixture.Sent::to).containsOnly(3);
  }

  @Test
  void nobodyIsReplacedBecauseAllAreSlow() {
    fetcher.start();
    facts.timeouts.onTook(1_000_000);
    fetcher.onClaim(1, 100);
    facts.at(6 * FETCH);
    fetcher.onTime();
    assertThat(facts.counted).doesNotContain(Event.SOURCE_REPLACED);
  }

  @Test
  void whoWasSlowGetsItsShareAgain() {
    fetcher.start();
    fetcher.onClaim(1, 100);
    facts.at(4 * FETCH);
    fetcher.onTime();
    fetcher.onClaim(1, 1000);
    facts.sent.clear();
    facts.at(12 * FETCH);
    fetcher.onClaim(3, 1000);
    assertThat(facts.sent).extracting(PartFixture.Sent::to).containsExactlyInAnyOrder(1, 1, 3, 3);
  }

  @Test
  void whoSendsWhatIsNoDecisionIsLeftOut() {
    fetcher.start();
    fetcher.onClaim(1, 100);
    facts.sent.clear();
    fetcher.onFalseDecision(1);
    fetcher.onClaim(1, 101);
    assertThat(facts.sent).isEmpty();
    fetcher.onClaim(3, 100);
    assertThat(facts.sent).extracting(PartFixture.Sent::to).containsOnly(3);
  }

  /** One may lie about what it has dropped; of two one is correct. */
  @Test
  void outOfReachIsWhatOneCorrectHasDropped() {
    fetcher.start();
    fetcher.onClaim(1, 1000);
    fetcher.onClaim(3, 1000);
    fetcher.onFetched(1, new Message.Fetched(1, 1, 500, 1000));
    facts.at(4 * FETCH + 1);
    assertThat(fetcher.isOutOfReach()).isFalse();
    fetcher.onFetched(3, new Message.Fetched(1, 1, 500, 1000));
    boolean both = fetcher.isOutOfReach();
    facts.deliverUpTo(1);
    fetcher.onDelivered();
    assertThat(both).isTrue();
    assertThat(fetcher.isOutOfReach()).isFalse();
  }

  /** RULES 58. Replica 0 always claims to be ahead. */
  @Test
  void theTimeForATrickleDoublesUntilOneCorrectPeerIsReached() {
    fetcher.start();
    assertThat(periodsUntilATrickle()).isBetween(160, 165);
    fetcher.onAdopted(0);
    assertThat(periodsUntilATrickle()).isBetween(320, 325);

    fetcher.onAdopted(0);
    fetcher.onClaim(1, 0);
    fetcher.onClaim(3, 0);
    facts.advance(PartFixture.PERIOD);
    fetcher.onTime();
    assertThat(periodsUntilATrickle()).isBetween(160, 165);
  }

  /** Trace F94. */
  @Test
  void aLongTransferAllowsALongCatchUpOnce() {
    fetcher.start();
    fetcher.onTransferred(400 * PartFixture.PERIOD);
    fetcher.onAdopted(0);
    assertThat(periodsUntilATrickle(1)).isBetween(800, 805);

    fetcher.onClaim(1, 0);
    fetcher.onClaim(3, 0);
    facts.advance(PartFixture.PERIOD);
    fetcher.onTime();
    assertThat(periodsUntilATrickle()).isBetween(160, 165);
  }

  /** A liar gives its state slowly, and then stops voting. */
  @Test
  void aLongTransferAllowsNoLongStallOfTheGroup() {
    fetcher.start();
    fetcher.onTransferred(400 * PartFixture.PERIOD);
    fetcher.onAdopted(0);
    assertThat(periodsUntilATrickle()).isBetween(160, 165);
  }

  private int periodsUntilATrickle() {
    return periodsUntilATrickle(0);
  }

  private int periodsUntilATrickle(long decisionsPerPeriod) {
    int periods = 0;
    while (periods < 1000 && !fetcher.isTrickling()) {
      for (int peer : facts.out.others()) {
        long last = 1000 + periods * decisionsPerPeriod;
        fetcher.onClaim(peer, last);
        fetcher.onFetched(peer, new Message.Fetched(1, 1, 500, last));
      }
      facts.advance(PartFixture.PERIOD);
      fetcher.onTime();
      periods++;
    }
    return periods;
  }

  @Test
  void aSourceThatLeavesOutBodiesThatWereAskedForIsNotAskedAgain() {
    Batch batch =
        new Batch(
            facts.emptyBatch(1, 0).header(),
            List.of(new Reference(new ClientId(0, 1), 1, 1, Digest.ZERO)));
    facts.open(1).decision = PartFixture.certificate(batch);
    facts.values.add(facts.window.slotOrNull(1), batch);
    fetcher.start();
    fetcher.onClaim(1, 1000);
    assertThat(questions().get(0).bodiesOrNull()).isEqualTo(new Bytes(new byte[] {1}));
    fetcher.onDecision(1, 1);
    fetcher.onFetched(1, new Message.Fetched(1, 2, 1, 1000));
    assertThat(questions()).isEmpty();
    fetcher.onClaim(3, 1000);
    assertThat(questions()).extracting(Message.FetchDecisions::from).containsExactly(1L);
  }
}
