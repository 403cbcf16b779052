package dev.lockstep.protocol.replica.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Seen;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.RestartRule;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 60: what makes a replica conclude that its data is an old copy. */
class OldCopiesTest {
  private static final int SELF = 2;
  private static final Claim NO_CLAIM = new Claim(SELF, 0, Bytes.EMPTY);

  private final PartFixture facts = new PartFixture(SELF);
  private final List<Long> found = new ArrayList<>();
  private final OldCopies copies =
      new OldCopies(
          SELF,
          facts.genesis,
          facts.views,
          facts.clock,
          facts.out,
          facts.log,
          facts.regency,
          facts.voice,
          facts.incarnations,
          facts.costs,
          facts.crypto,
          RestartRule.STANDARD,
          found::add);

  @BeforeEach
  void start() {
    facts.deliverUpTo(10);
    copies.start(PartFixture.TIMEOUT);
  }

  private Message.Accept vote(long instance, int signer) {
    byte[] statement =
        Statements.accept(facts.genesis.cluster(), 0, instance, 0, Digest.ZERO, SELF);
    return new Message.Accept(
        instance, 0, Digest.ZERO, facts.crypto.signer(signer).sign(statement));
  }

  @Test
  void anOwnVoteThatItDoesNotRememberIsProof() {
    copies.onSeen(0, new Seen(NO_CLAIM, 0, vote(10, SELF)));
    assertThat(found).isEmpty();
    copies.onSeen(0, new Seen(NO_CLAIM, 0, vote(30, SELF)));
    assertThat(found).containsExactly(0L);
  }

  @Test
  void anOwnLaterIncarnationIsProof() {
    copies.onSeen(0, new Seen(facts.claim(SELF, 3), 0, vote(1, SELF)));
    assertThat(found).containsExactly(3L);
  }

  @Test
  void whatAnotherHasSignedIsNoProof() {
    copies.onSeen(0, new Seen(new Claim(SELF, 3, facts.claim(0, 3).signature()), 0, vote(30, 0)));
    copies.onSeen(1, new Seen(facts.claim(1, 3), 0, vote(1, SELF)));
    assertThat(found).isEmpty();
    assertThat(facts.counted).containsExactly(Event.BAD_SIGNATURE);
  }

  @Test
  void showsAPeerItsHighestVoteOnlyOnANewChannel() {
    copies.onAccept(1, vote(12, 1));
    copies.onAccept(1, vote(11, 1));
    copies.onStatus(1);
    assertThat(facts.sent(Seen.class)).isEmpty();
    copies.onReconnect(1);
    for (int i = 0; i < 10; i++) {
      copies.onStatus(1);
    }
    assertThat(facts.sent(Seen.class)).hasSize(4).allMatch(seen -> seen.vote().instance() == 12);
  }
}
