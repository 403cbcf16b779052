package dev.lockstep.protocol.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.replica.TestCrypto;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** RULES 35: the view that a restore installs, and the chain of views around it. */
class RestoredViewTest {
  private static final int W = 3;
  private static final long BACKUP = 21;
  private static final Digest ID = new Digest(1, 1, 1, 1);
  private static final Domains BEFORE = Domains.only(new Digest(9, 9, 9, 9));

  private final TestCrypto crypto = new TestCrypto();
  private final View first = Views.managed(Views.byzantine(4, 1, W));
  private final View second = Views.after(first, 10, all -> all.withLearner(new Member(4, 1)));

  /** Decided at 20, so it is pending at the backup. */
  private final View pending = Views.after(second, 20, all -> all.without(4));

  private final View restored =
      Views.after(second, BACKUP + 1 - W, all -> all.withMember(new Member(4, 1)).without(0));
  private final Domains after = generation(restored);

  private static Domains generation(View view) {
    return new Domains(BEFORE.founding(), List.of(new Domains.Restored(BACKUP, ID, view)));
  }

  private CertifiedView signed(Domains domains, View view, int... signers) {
    byte[] statement = new ViewChain(domains, crypto).statement(view);
    return new CertifiedView(
        view,
        IntStream.of(signers)
            .mapToObj(id -> new Signed(id, crypto.signer(id).sign(statement)))
            .toList());
  }

  private ProvenViews proven(Domains domains, CertifiedView... candidates) {
    return new ProvenViews(first, domains, crypto, view -> {}).extend(List.of(candidates));
  }

  @Test
  void theGenerationNameCoversTheView() {
    View other = Views.after(second, BACKUP + 1 - W, all -> all.without(4));
    assertThat(List.of(generation(other).now(), generation(null).now(), after.now()))
        .doesNotHaveDuplicates();
    assertThat(after.at(BACKUP)).isEqualTo(BEFORE.now());
    assertThatThrownBy(() -> generation(pending)).hasMessageContaining("the next instance");
  }

  @Test
  void onlyTheConfiguredViewIsAccepted() {
    ViewChain chain = new ViewChain(after, crypto);
    assertThat(chain.isNext(Views.quorums(second), signed(after, restored))).isTrue();
    assertThat(chain.isNext(Views.quorums(second), signed(after, pending, 0, 1, 2))).isFalse();
    assertThat(new ViewChain(BEFORE, crypto).isNext(Views.quorums(second), signed(after, restored)))
        .isFalse();
  }

  @Test
  void certificatesInAnyOrderProveTheChain() {
    ProvenViews views =
        proven(
            BEFORE,
            signed(BEFORE, pending, 0, 1, 2),
            signed(BEFORE, second, 0),
            signed(BEFORE, second, 0, 1, 2));
    assertThat(views.chain()).extracting(CertifiedView::view).containsExactly(second, pending);
    assertThat(views.at(12)).isEqualTo(first);
    assertThat(views.at(13)).isEqualTo(second);
    assertThat(proven(BEFORE, signed(BEFORE, second, 0, 1)).newest()).isEqualTo(first);
  }

  @Test
  void viewsOfTheDiscardedHistoryAreIgnored() {
    // Its signatures would pass, as they always do in crash mode.
    View later = Views.after(pending, 40, all -> all.withLearner(new Member(5, 1)));
    ProvenViews views =
        proven(
            after,
            signed(BEFORE, second, 0, 1, 2),
            signed(BEFORE, pending, 0, 1, 2),
            signed(after, later, 1, 2, 3));
    assertThat(views.chain()).extracting(CertifiedView::view).containsExactly(second, restored);
  }

  @Test
  void itCountsAsDecidedOneWindowBeforeItBegins() {
    ViewHistory views = new ViewHistory(1, first, QuorumRule.STANDARD, after::restoredView);
    views.decide(second);
    views.onDelivered(BACKUP - W);
    assertThat(views.newestDecided()).isEqualTo(second);
    views.onDelivered(BACKUP + 1 - W);
    assertThat(views.newestDecided()).isEqualTo(restored);
    assertThat(views.at(BACKUP)).isEqualTo(second);
    assertThat(views.at(BACKUP + 1)).isEqualTo(restored);
  }

  @Test
  void itReplacesAViewThatWasDecidedAtTheSameInstance() {
    ViewHistory views = new ViewHistory(1, first, QuorumRule.STANDARD, after::restoredView);
    views.decide(second);
    assertThat(views.decide(Views.after(second, BACKUP + 1 - W, all -> all.without(4)))).isTrue();
    assertThat(views.newestDecided()).isEqualTo(restored);
  }
}
