package dev.lockstep.protocol.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.View.Member;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** RULES 32 to 35: which view orders which instance. */
class ViewHistoryTest {
  private static final int W = 3;

  private final View first = Views.managed(Views.byzantine(4, 1, W));
  private final ViewHistory views = new ViewHistory(0, first, QuorumRule.STANDARD);

  /** Decided at 10, in force from 13 on: 4 follows. */
  private final View second = Views.after(first, 10, all -> all.withLearner(new Member(4, 1)));

  /** Decided at 20, in force from 23 on: 4 takes the place of 0. */
  private final View third =
      Views.after(second, 20, all -> all.withMember(new Member(4, 1)).without(0));

  private static CertifiedView certified(View view) {
    return new CertifiedView(view, List.of(new Signed(1, Bytes.EMPTY)));
  }

  /** As delivery does it: the operation is executed before the instance counts as delivered. */
  private static void decide(ViewHistory views, View view) {
    views.onDelivered(view.firstInstance() - W - 1);
    assertThat(views.decide(view)).isTrue();
    views.onDelivered(view.firstInstance() - W);
  }

  @Nested
  class WithoutChanges {
    @Test
    void theFirstViewOrdersEverything() {
      assertThat(views.at(1)).isSameAs(first);
      assertThat(views.at(1_000)).isSameAs(first);
      assertThat(views.newest()).isSameAs(first);
      assertThat(views.pendingOrNull()).isNull();
      assertThat(views.quorums(7).view()).isSameAs(first);
    }

    @Test
    void aViewIsKnownUpToAWindowAboveWhatIsDelivered() {
      assertThat(views.horizon()).isEqualTo(3);
      views.onDelivered(10);
      assertThat(views.horizon()).isEqualTo(13);
      assertThat(views.isKnown(14)).isFalse();
    }

    @Test
    void everythingIsKnownWhereNobodyCanChangeIt() {
      View fixed = Views.byzantine(4, 1, W);
      assertThat(new ViewHistory(0, fixed, QuorumRule.STANDARD).isKnown(1_000_000)).isTrue();
    }

    @Test
    void aViewIsFoundByItsNumber() {
      assertThat(views.byIdOrNull(0)).isSameAs(first);
      assertThat(views.byIdOrNull(1)).isNull();
      assertThat(views.byIdOrNull(-1)).isNull();
    }

    @Test
    void allMembersArePeers() {
      assertThat(views.peers()).containsExactly(0, 1, 2, 3);
      assertThat(views.installing().contains(3)).isTrue();
    }
  }

  @Nested
  class WithAnotherView {
    @Test
    void theOldOneOrdersAWindowMore() {
      decide(views, second);
      assertThat(views.at(12)).isEqualTo(first);
      assertThat(views.at(13)).isEqualTo(second);
      assertThat(views.acting()).isEqualTo(first);
      assertThat(views.pendingOrNull()).isEqualTo(second);
      views.onDelivered(12);
      assertThat(views.acting()).isEqualTo(second);
      assertThat(views.pendingOrNull()).isNull();
    }

    @Test
    void whileItIsPendingBothMustAgree() {
      decide(views, second);
      views.onDelivered(15);
      decide(views, third);
      VoteSet older = views.installing().none();
      List.of(0, 1, 2).forEach(older::add);
      assertThat(older.isInstall()).isFalse();
      older.add(3);
      assertThat(older.isInstall()).isTrue();
      views.onDelivered(22);
      VoteSet newer = views.installing().none();
      List.of(1, 2, 4).forEach(newer::add);
      assertThat(newer.isInstall()).isTrue();
    }

    @Test
    void itsReplicasArePeersFromNowOnAndTheOldOnesForOneViewMore() {
      PeerTable<StringBuilder> table = views.perPeer(id -> new StringBuilder("of " + id));
      StringBuilder one = table.of(1);
      decide(views, second);
      assertThat(views.peers()).containsExactly(0, 1, 2, 3, 4);
      assertThat(table.of(4)).hasToString("of 4");
      decide(views, third);
      views.onDelivered(30);
      assertThat(views.peers()).contains(0);
      ViewHistory other = new ViewHistory(1, first, QuorumRule.STANDARD);
      List.of(second, third, Views.after(third, 40, all -> all)).forEach(all -> decide(other, all));
      other.onDelivered(60);
      assertThat(other.peers()).containsExactly(1, 2, 3, 4);
      assertThat(table.of(1)).isSameAs(one);
    }

    @Test
    void whatOthersCertifiedMustBeWhatIsDecided() {
      views.certify(certified(second));
      assertThat(views.acting()).isEqualTo(second);
      assertThat(views.newestDecided()).isEqualTo(first);
      assertThat(views.horizon()).isEqualTo(12);
      assertThat(views.decide(second)).isTrue();
      ViewHistory other = new ViewHistory(0, first, QuorumRule.STANDARD);
      other.certify(certified(second));
      assertThat(other.decide(Views.after(first, 10, all -> all))).isFalse();
      assertThatThrownBy(() -> other.certify(certified(Views.after(first, 10, all -> all))))
          .hasMessage("another view 1 is known");
    }

    @Test
    void theChainShowsWhatIsCertified() {
      decide(views, second);
      assertThat(views.isCertified(1)).isFalse();
      views.certify(certified(second));
      decide(views, third);
      assertThat(views.certified()).isEqualTo(second);
      assertThat(views.chain(0, 9)).containsExactly(certified(second));
      views.certify(certified(third));
      assertThat(views.chain(0, 9)).containsExactly(certified(second), certified(third));
      assertThat(views.chain(0, 1)).containsExactly(certified(second));
      assertThat(views.chain(1, 9)).containsExactly(certified(third));
      assertThat(views.chain(2, 9)).isEmpty();
    }
  }

  @Nested
  class Checkpoints {
    private final ViewHistory other = new ViewHistory(4, first, QuorumRule.STANDARD);

    private Bytes after(long instance) {
      views.onDelivered(instance);
      return views.snapshot();
    }

    @Test
    void theyHoldWhatWasDecidedAndNotWhoSaysSo() throws DecodeException {
      decide(views, second);
      Bytes pending = after(11);
      views.onDelivered(12);
      views.certify(certified(second));
      assertThat(after(11)).isEqualTo(pending);
      other.restore(pending);
      assertThat(other.at(13)).isEqualTo(second);
      assertThat(other.newestDecided()).isEqualTo(second);
      assertThat(other.lastInstance()).isEqualTo(11);
      assertThat(other.isCertified(1)).isFalse();
    }

    /** A checkpoint from before the change takes it back; it will be decided again. */
    @Test
    void anEarlierOneForgetsWhatCameLater() throws DecodeException {
      Bytes before = after(9);
      decide(views, second);
      views.restore(before);
      assertThat(views.at(13)).isEqualTo(first);
      decide(views, second);
      views.certify(certified(second));
      views.restore(before);
      assertThat(views.at(13)).isEqualTo(second);
      assertThat(views.newestDecided()).isEqualTo(first);
    }

    /** Trace F39. */
    @Test
    void whatOthersSentMayBringCertifiedViewsOnly() throws DecodeException {
      decide(views, second);
      ViewHistory tried = other.blank();
      tried.restore(after(12));
      assertThat(TransferRule.STANDARD.mayAdopt(tried.newest(), other)).isFalse();
      other.certify(certified(second));
      assertThat(TransferRule.STANDARD.mayAdopt(tried.newest(), other)).isTrue();
      assertThat(other.lastInstance()).isZero();
    }

    @Test
    void whatIsCertifiedMustBeThere() throws DecodeException {
      Bytes early = after(9);
      Bytes late = after(20);
      other.certify(certified(second));
      other.restore(early);
      assertThatThrownBy(() -> other.restore(late)).hasMessageContaining("view 1 is missing");
      decide(views, Views.after(first, 10, all -> all));
      assertThatThrownBy(() -> other.restore(after(12))).hasMessageContaining("view 1 from");
    }
  }
}
