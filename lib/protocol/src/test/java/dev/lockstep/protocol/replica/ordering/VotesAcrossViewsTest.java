package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.rules.SelectionRule.Outcome;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** W = 2, and 4 takes the place of 1 from instance 3 on. */
class VotesAcrossViewsTest {
  private static final int SELF = 3;

  private final View first = Views.managed(Views.byzantine(4, 1, 2));
  private final Parts parts = new Parts(SELF, first);
  private final PartFixture facts = parts.facts;
  private final View second =
      Views.after(first, 1, all -> all.withMember(new Member(4, 1)).without(1));

  @BeforeEach
  void decide() {
    facts.views.decide(second);
    facts.append();
  }

  private Slot propose(View view, long instance, long regency) {
    Digest ancestor = facts.log.header(instance - 2);
    Batch batch =
        new Batch(
            new Batch.Header(view.id(), instance, PartFixture.WALL, Digest.ZERO, regency, ancestor),
            List.of());
    parts.voter.onPropose(
        new Message.Propose(instance, regency, batch, List.of()), facts.clock.now());
    return facts.window.slotOrNull(instance);
  }

  private void sync(long regency, long prefix) {
    facts.regency.install(regency);
    parts.voter.onInstalled(regency);
    facts.regency.sync(new Outcome(prefix, prefix, new TreeMap<>()));
  }

  @Test
  void eachViewHasItsInstances() {
    assertThat(propose(first, 2, 0).consensus.votedIn()).isZero();
    assertThat(propose(second, 3, 0).consensus.votedIn()).isZero();
    assertThat(facts.suspicions).isEmpty();
  }

  @Test
  void votesOfStrangersAreNone() {
    Slot slot = propose(second, 3, 0);
    Digest digest = slot.proposal.batch().digest();
    parts.voter.onWrite(1, new Message.Write(3, 0, digest));
    parts.voter.onWrite(7, new Message.Write(3, 0, digest));
    assertThat(slot.consensus.voters(digest) & ~(1L << second.indexOf(SELF))).isZero();
  }

  /**
   * F28: those who made the SYNC did not know who orders 3, so it says nothing about what was
   * decided there. Whoever voted there does not vote again.
   */
  @Test
  void aSyncOfTheOldViewFreesNothingThatTheNewOneMayHaveDecided() {
    propose(second, 3, 0);
    sync(1, 0);
    assertThat(propose(second, 3, 1).consensus.votedIn()).isZero();
    sync(2, 1);
    assertThat(propose(second, 3, 2).consensus.votedIn()).isEqualTo(2);
  }

  @Test
  void norDoesWhoNeverVotedThere() {
    sync(1, 0);
    assertThat(propose(second, 3, 1).consensus.votedIn()).isEqualTo(-1);
  }
}
