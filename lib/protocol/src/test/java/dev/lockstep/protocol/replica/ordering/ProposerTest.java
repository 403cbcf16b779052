package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProposerTest {
  private final Parts leader = new Parts(0, Views.byzantine(4, 1, 2));
  private final Proposer proposer = leader.proposer;

  private List<Propose> proposals() {
    return leader.facts.sent(Propose.class);
  }

  @Test
  void nothingIsProposedWhenNothingWaits() {
    assertThat(proposer.maybePropose()).isFalse();
    assertThat(leader.facts.sent).isEmpty();
  }

  @Test
  void whatWaitsIsProposedOnce() {
    leader.offer(Parts.request(1));
    leader.offer(Parts.request(2));
    assertThat(proposer.maybePropose()).isTrue();
    assertThat(proposer.maybePropose()).isFalse();
    assertThat(proposals()).hasSize(1);
    Propose propose = proposals().get(0);
    assertThat(propose.instance()).isEqualTo(1);
    assertThat(propose.batch().references()).hasSize(2);
    assertThat(propose.inlined()).as("small bodies come along").hasSize(2);
  }

  @Test
  void theLeaderVotesForItsOwnProposal() {
    leader.offer(Parts.request(1));
    proposer.maybePropose();
    assertThat(leader.facts.consensus(1).votedIn()).isZero();
    assertThat(leader.facts.records).hasSize(1);
  }

  @Test
  void onlyTheLeaderProposes() {
    Parts follower = new Parts(1, Views.byzantine(4, 1, 2));
    follower.offer(Parts.request(1));
    assertThat(follower.proposer.maybePropose()).isFalse();
  }

  @Test
  void aLeaderThatIsNotSyncedWaits() {
    leader.offer(Parts.request(1));
    leader.facts.regency.install(4);
    assertThat(proposer.maybePropose()).isFalse();
  }

  @Test
  void theNextBatchMayFillWhileOneIsUnderWay() {
    leader.offer(Parts.request(1));
    proposer.maybePropose();
    leader.offer(Parts.request(2));
    assertThat(proposer.maybePropose()).isFalse();
    assertThat(proposer.batchDue()).isEqualTo(Parts.PAUSE_MICROS);
    leader.facts.advance(Parts.PAUSE_MICROS);
    assertThat(proposer.maybePropose()).isTrue();
    assertThat(proposals().get(1).instance()).isEqualTo(2);
  }

  @Test
  void fullBatchWaitsForNothing() {
    leader.offer(Parts.request(1));
    proposer.maybePropose();
    int batch = leader.facts.regency.limits().batchRequests();
    offer(batch - 1);
    assertThat(proposer.maybePropose()).isFalse();
    leader.offer(Parts.request(1 + batch));
    assertThat(proposer.maybePropose()).isTrue();
  }

  /** Large ones fill it before there are as many as a batch may have. */
  @Test
  void aBatchIsFullWhenItsBytesAre() {
    View view = Views.byzantine(4, 1, 2);
    Limits usual = view.limits();
    int three = 3 * Parts.request(1).operation().length();
    Limits small = usual.with(three, usual.clockBoundMicros(), 0);
    Parts narrow = new Parts(0, Views.with(view, small));
    for (int client = 1; client <= 5; client++) {
      narrow.offer(Parts.request(client));
    }
    assertThat(narrow.proposer.maybePropose()).isTrue();
    assertThat(narrow.proposer.maybePropose()).as("two do not fill a batch").isFalse();
    narrow.offer(Parts.request(6));
    assertThat(narrow.proposer.maybePropose()).isTrue();
  }

  /** Of clients from the second on. */
  private void offer(int requests) {
    for (int client = 2; client < 2 + requests; client++) {
      leader.offer(Parts.request(client));
    }
  }

  @Test
  void noMoreThanAWindowIsProposed() {
    for (int client = 1; client <= 3; client++) {
      leader.offer(Parts.request(client));
      proposer.maybePropose();
      leader.facts.advance(Parts.PAUSE_MICROS);
    }
    assertThat(proposals()).hasSize(2);
  }

  /** RULES 19, 27. */
  @Test
  void emptyBatchesBringALearnerForwardAtABoundedRate() {
    leader.facts.advance(1);
    leader.facts.hear(2, 0, 8);
    assertThat(proposer.maybePropose()).isTrue();
    assertThat(proposer.maybePropose()).isFalse();
    assertThat(proposer.fillerDue()).as("a timer says when").isEqualTo(1 + Parts.FETCH_MICROS);
    leader.facts.advance(Parts.FETCH_MICROS);
    assertThat(proposer.maybePropose()).isTrue();
    assertThat(proposals().get(1).batch().references()).isEmpty();
  }

  @Test
  void aLeaderThatMayHaveForgottenItsProposalsAbdicates() {
    leader.offer(Parts.request(1));
    proposer.abdicate("it restarts");
    assertThat(proposer.maybePropose()).isFalse();
    assertThat(leader.facts.suspicions).hasSize(1);
  }

  @Test
  void aLeaderThatLearnsIsReplaced() {
    Parts follower = new Parts(1, Views.byzantine(4, 1, 2));
    follower.facts.hear(0, 0, 8);
    follower.proposer.watchFillers();
    assertThat(follower.facts.suspicions).containsExactly("it lost its votes and cannot propose");
  }
}
