package dev.lockstep.protocol.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Proposal;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.kernel.Resends.Lack;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is said again to a peer, and what would be in vain. */
class VoteResenderTest {
  private static final long OPENED = 1_000;

  private final PartFixture facts = new PartFixture(0);
  private final VoteResender resender =
      new VoteResender(
          facts.genesis,
          facts.out,
          facts.window,
          facts.regency,
          facts.voice,
          facts.pool,
          facts.costs);

  private Slot open(long instance) {
    facts.open(instance);
    Slot slot = facts.window.slotOrNull(instance);
    slot.openSince = OPENED;
    return slot;
  }

  private void resend(long lastDelivered, long openBefore) {
    resender.resend(new Lack(3, 0, true, lastDelivered, openBefore));
  }

  @Test
  void votesAreRepeatedWhereThePeerNeedsThem() {
    open(1);
    open(2);
    open(3);
    resend(2, OPENED);
    assertThat(facts.takeSent())
        .hasSize(1)
        .allMatch(sent -> sent instanceof Message.Write write && write.instance() == 3);
    assertThat(facts.counted).containsExactly(Event.RESENT);
  }

  /** Else every STATUS would double the traffic of a group in which nothing is lost. */
  @Test
  void whatIsOpenForAShortWhileOnlyIsNotRepeated() {
    open(1);
    resend(0, OPENED - 1);
    assertThat(facts.sent).isEmpty();
  }

  /** It keeps nothing that is more than two windows ahead of it. */
  @Test
  void aPeerThatIsFarBehindIsHelpedOtherwise() {
    facts.deliverUpTo(7);
    open(8);
    resend(1, OPENED);
    assertThat(facts.sent).isEmpty();
    resend(2, OPENED);
    assertThat(facts.sent).hasSize(1);
  }

  @Test
  void theLeaderRepeatsItsProposalToo() {
    open(1).proposal = new Proposal(new Message.Propose(1, 0, facts.chain.batch(1), List.of()), 0);
    resend(0, OPENED);
    assertThat(facts.takeSent()).hasSize(2).first().isInstanceOf(Message.Propose.class);
    facts.regency.install(1);
    resend(0, OPENED);
    assertThat(facts.takeSent()).hasSize(1).noneMatch(sent -> sent instanceof Message.Propose);
  }

  /** A decision proves itself: votes would only make the peer count again. */
  @Test
  void whatIsDecidedIsSentInsteadOfVotes() {
    Slot slot = open(1);
    slot.values.put(facts.chain.batch(1).digest(), facts.chain.batch(1));
    facts.pool.pin(facts.chain.batch(1));
    slot.consensus.decide(facts.chain.certificate(1));
    resend(0, OPENED);
    assertThat(facts.takeSent()).hasSize(1).first().isInstanceOf(Message.Decision.class);
  }

  /** A liar that says all the time that it lacks everything gets what it may ask for at once. */
  @Test
  void decisionsAndProposalsAreChargedToThePeer() {
    Slot decided = open(1);
    decided.values.put(facts.chain.batch(1).digest(), facts.chain.batch(1));
    facts.pool.pin(facts.chain.batch(1));
    decided.consensus.decide(facts.chain.certificate(1));
    open(2).proposal = new Proposal(new Message.Propose(2, 0, facts.chain.batch(2), List.of()), 0);
    for (int i = 0; i < 10_000; i++) {
      resend(0, OPENED);
    }
    assertThat(facts.sent(Message.Decision.class)).hasSizeBetween(500, 1_000);
    assertThat(facts.sent(Message.Propose.class)).hasSizeBetween(500, 1_000);
    assertThat(facts.sent(Message.Write.class)).hasSize(10_000);
    assertThat(facts.counted).contains(Event.OVER_BUDGET);
  }
}
