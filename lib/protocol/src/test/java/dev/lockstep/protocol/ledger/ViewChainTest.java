package dev.lockstep.protocol.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.replica.TestCrypto;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** RULES 35: a view is proved by a vote quorum of the one before. */
class ViewChainTest {
  private static final Domains DOMAINS = Domains.only(new Digest(9, 9, 9, 9));

  private final TestCrypto crypto = new TestCrypto();
  private final ViewChain chain = new ViewChain(DOMAINS, crypto);
  private final View first = Views.managed(Views.byzantine(4, 1, 2));
  private final View second = Views.after(first, 10, all -> all.withLearner(new Member(4, 1)));

  private CertifiedView signed(View view, int... signers) {
    return new CertifiedView(
        view, IntStream.of(signers).mapToObj(signer -> signature(view, signer)).toList());
  }

  private Signed signature(View view, int signer) {
    return new Signed(signer, crypto.signer(signer).sign(chain.statement(view)));
  }

  private boolean isNext(CertifiedView next) {
    return chain.isNext(Views.quorums(first), next);
  }

  @Test
  void aQuorumOfTheViewBeforeProvesIt() {
    assertThat(isNext(signed(second, 0, 1, 2))).isTrue();
    assertThat(isNext(signed(second, 3, 1, 0, 2))).isTrue();
  }

  @Test
  void fewerOthersAndForgersDoNot() {
    assertThat(isNext(signed(second))).isFalse();
    assertThat(isNext(signed(second, 0, 1))).isFalse();
    assertThat(isNext(signed(second, 0, 1, 1))).isFalse();
    assertThat(isNext(signed(second, 0, 1, 4))).isFalse();
    List<Signed> forged = new ArrayList<>(signed(second, 0, 1).signatures());
    forged.add(new Signed(2, Bytes.EMPTY));
    assertThat(isNext(new CertifiedView(second, forged))).isFalse();
  }

  @Test
  void signaturesForAnotherViewDoNot() {
    View other = Views.after(first, 10, all -> all.withLearner(new Member(5, 1)));
    assertThat(isNext(new CertifiedView(second, signed(other, 0, 1, 2).signatures()))).isFalse();
    View later = Views.after(first, 11, all -> all.withLearner(new Member(4, 1)));
    assertThat(isNext(new CertifiedView(second, signed(later, 0, 1, 2).signatures()))).isFalse();
  }

  @Test
  void noViewIsLeftOut() {
    View third = Views.after(second, 20, all -> all.without(4));
    assertThat(isNext(signed(third, 0, 1, 2))).isFalse();
    assertThat(chain.isNext(Views.quorums(second), signed(third, 0, 1, 2))).isTrue();
  }
}
