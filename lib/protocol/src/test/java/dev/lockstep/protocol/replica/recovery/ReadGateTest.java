package dev.lockstep.protocol.replica.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message.Recover;
import dev.lockstep.protocol.message.Message.RecoverReply;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 29: a restarted replica answers no read before it has what it may have delivered. */
class ReadGateTest {
  private final PartFixture facts = new PartFixture(2);
  private final ReadGate gate = gate(facts);

  private static ReadGate gate(PartFixture of) {
    return new ReadGate(
        of.self,
        of.views,
        of.clock,
        of.out,
        of.log,
        of.voice,
        RestartRule.STANDARD,
        new Digest(1, 2, 3, 4),
        PartFixture.PERIOD);
  }

  private long start() {
    gate.start();
    gate.onTime();
    Recover asked = (Recover) facts.takeSent().get(0);
    assertThat(asked.incarnation()).isZero();
    return asked.nonce();
  }

  private void reply(int from, long nonce, long delivered, long voted) {
    gate.onReply(
        from, new RecoverReply(nonce, 0, 0, Bytes.EMPTY, 0, 0, delivered, voted, null, List.of()));
  }

  @Test
  void readsWaitForAllThatAQuorumHadVotedOn() {
    facts.deliverUpTo(4);
    assertThat(facts.voice.mayAnswerReads()).isTrue();
    long nonce = start();
    assertThat(facts.voice.mayAnswerReads()).isFalse();
    reply(0, nonce, 4, 4);
    reply(1, nonce, 4, 5);
    assertThat(facts.voice.mayAnswerReads()).isFalse();
    facts.deliverUpTo(5);
    gate.onDelivered();
    assertThat(facts.voice.mayAnswerReads()).isTrue();
    assertThat(gate.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }

  /** One that is silent, or claims to have voted far ahead, keeps nobody from answering. */
  @Test
  void oneOfFourIsNotNeeded() {
    long nonce = start();
    reply(0, nonce, 0, Long.MAX_VALUE);
    reply(1, nonce, 0, 0);
    reply(3, nonce, 0, 0);
    assertThat(facts.voice.mayAnswerReads()).isTrue();
  }

  /** Once failed: who had joined was never heard, and the group answered no reads any more. */
  @Test
  void membersWhoJoinedCount() {
    View first = Views.managed(Views.byzantine(4, 1, PartFixture.W));
    PartFixture later = new PartFixture(2, first);
    ReadGate restarted = gate(later);
    Member joiner = new Member(4, 1);
    later.views.decide(Views.after(first, 1, all -> all.withMember(joiner).without(0)));
    later.deliverUpTo(20);
    later.views.onDelivered(20);
    restarted.start();
    restarted.onTime();
    long nonce = ((Recover) later.takeSent().get(0)).nonce();
    for (int from : new int[] {3, 4}) {
      restarted.onReply(
          from, new RecoverReply(nonce, 0, 0, Bytes.EMPTY, 0, 0, 20, 20, null, List.of()));
    }
    assertThat(later.voice.mayAnswerReads()).isTrue();
  }

  @Test
  void anAnswerToAnEarlierLifeDoesNotCount() {
    long nonce = start();
    reply(0, nonce + 1, 0, 0);
    reply(1, nonce + 1, 0, 0);
    reply(3, nonce + 1, 0, 0);
    assertThat(facts.voice.mayAnswerReads()).isFalse();
  }

  @Test
  void asksThoseAgainWhoHaveNotAnswered() {
    long nonce = start();
    reply(0, nonce, 0, 7);
    facts.at(gate.nextDeadline());
    gate.onTime();
    assertThat(facts.sent).extracting(PartFixture.Sent::to).containsExactly(1, 3);
  }
}
