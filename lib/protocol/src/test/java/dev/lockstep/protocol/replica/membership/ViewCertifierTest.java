package dev.lockstep.protocol.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.ledger.ViewChain;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.kernel.Resends;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** RULES 35: a view is certified by the one before, after its last instance. */
class ViewCertifierTest implements ViewListener {
  private final View first = Views.managed(Views.byzantine(4, 1, PartFixture.W));
  private final View second = Views.after(first, 10, all -> all.withLearner(new Member(4, 1)));
  private final PartFixture facts = new PartFixture(0, first);
  private final ViewChain chain = new ViewChain(facts.genesis.domains(), facts.crypto);
  private final ViewCertifier certifier = certifier(facts);
  private final List<Integer> certified = new ArrayList<>();

  private ViewCertifier certifier(PartFixture of) {
    return new ViewCertifier(
        of.self,
        of.genesis,
        of.views,
        of.out,
        of.durable,
        of.log,
        of.voice,
        of.peers,
        of.costs,
        of.crypto.signer(of.self),
        of.crypto,
        of,
        this);
  }

  @Override
  public void onCertified(View view) {
    certified.add(view.id());
  }

  private Bytes signature(int signer, View view) {
    return facts.crypto.signer(signer).sign(chain.statement(view));
  }

  private CertifiedView proved(View view, int... signers) {
    return new CertifiedView(
        view,
        IntStream.of(signers).mapToObj(each -> new Signed(each, signature(each, view))).toList());
  }

  private void deliverUpTo(long last) {
    for (long t = facts.log.last() + 1; t <= last; t++) {
      facts.deliverUpTo(t);
      facts.views.onDelivered(t);
      if (t == 10) {
        facts.views.decide(second);
      }
      certifier.onDelivered();
    }
  }

  @Test
  void signsAfterTheLastInstanceOfTheOldViewOnly() {
    deliverUpTo(11);
    assertThat(facts.records).isEmpty();
    deliverUpTo(12);
    assertThat(facts.records).containsExactly(new Record.Certified(proved(second, 0)));
    assertThat(facts.sent).isEmpty();
    facts.becomeDurable();
    assertThat(facts.takeSent()).containsExactly(new Message.Certify(1, signature(0, second)));
  }

  /** F84: after a crash, the signer would answer again in the view that it signed away. */
  @Test
  void aSignatureIsNotResentBeforeItIsDurable() {
    Resends.Lack lack = new Resends.Lack(1, 0, true, 12, 0);
    deliverUpTo(13);
    certifier.resend(lack);
    assertThat(facts.sent).isEmpty();
    assertThat(facts.records).hasSize(1);
    facts.becomeDurable();
    facts.takeSent();
    certifier.resend(lack);
    assertThat(facts.takeSent()).containsExactly(new Message.Certify(1, signature(0, second)));
  }

  /** F84: the certificate would carry the signature to peers and clients. */
  @Test
  void aSignatureCompletesNoCertificateBeforeItIsDurable() {
    deliverUpTo(12);
    certifier.onCertify(1, new Message.Certify(1, signature(1, second)));
    certifier.onCertify(2, new Message.Certify(1, signature(2, second)));
    assertThat(certified).isEmpty();
    facts.becomeDurable();
    assertThat(facts.views.chain(0, 9)).containsExactly(proved(second, 0, 1, 2));
  }

  /**
   * Once failed: nothing was delivered after the restart, since all clients waited for the proof.
   */
  @Test
  void signsAtAStartWhatItHadNotSignedBefore() {
    facts.deliverUpTo(12);
    facts.views.decide(second);
    facts.views.onDelivered(12);
    assertThat(facts.records).isEmpty();
    certifier.start();
    assertThat(facts.records).containsExactly(new Record.Certified(proved(second, 0)));
  }

  @Test
  void aQuorumOfSignaturesIsTheProof() {
    deliverUpTo(12);
    facts.becomeDurable();
    certifier.onCertify(1, new Message.Certify(1, signature(1, second)));
    certifier.onCertify(2, new Message.Certify(1, signature(3, second)));
    certifier.onCertify(4, new Message.Certify(1, signature(4, second)));
    assertThat(facts.counted).containsExactly(Event.BAD_SIGNATURE, Event.NOT_MEMBER);
    assertThat(certified).isEmpty();
    certifier.onCertify(3, new Message.Certify(1, signature(3, second)));
    assertThat(certified).containsExactly(1);
    assertThat(facts.views.chain(0, 9)).containsExactly(proved(second, 0, 1, 3));
    assertThat(facts.records).contains(new Record.Certified(proved(second, 0, 1, 3)));
  }

  @Test
  void whoIsBehindLearnsOfViewsByTheirProofs() {
    View third = Views.after(second, 20, all -> all.without(4));
    certifier.onViews(
        2, new Message.Views(List.of(proved(second, 0, 1, 2), proved(third, 1, 2, 3)), -1, null));
    assertThat(certified).containsExactly(1, 2);
    assertThat(facts.views.acting()).isEqualTo(third);
    assertThat(facts.views.horizon()).isEqualTo(22);
  }

  @Test
  void whatIsNotProvedIsNotBelieved() {
    certifier.onViews(2, new Message.Views(List.of(proved(second, 0, 1)), -1, Bytes.EMPTY));
    assertThat(certified).isEmpty();
    assertThat(facts.counted).containsExactly(Event.BAD_CERTIFICATE);
  }

  @Test
  void stopsIfAnotherViewIsProvedThanWasDecidedHere() {
    deliverUpTo(10);
    View other = Views.after(first, 10, all -> all);
    certifier.onViews(2, new Message.Views(List.of(proved(other, 1, 2, 3)), -1, Bytes.EMPTY));
    assertThat(facts.halted).contains("another one is certified");
  }

  /** Else a restarted replica could answer clients in the name of a view that it signed away. */
  @Test
  void signaturesAndProofsOutliveARestart() {
    PartFixture later = new PartFixture(0, first);
    ViewCertifier restarted = certifier(later);
    restarted.restore(new Record.Certified(proved(second, 0)), false);
    assertThat(later.views.isCertified(1)).isFalse();
    restarted.restore(new Record.Certified(proved(second, 0, 1, 3)), false);
    assertThat(later.views.isCertified(1)).isTrue();
    assertThat(later.records).isEmpty();
  }

  /**
   * Once failed: after a crash of all members that had joined, none had the proofs with which it
   * was set up, and all later ones hung in the air.
   */
  @Test
  void storesTheProofsWithWhichItWasSetUp() {
    Record.Certified given = new Record.Certified(proved(second, 0, 1, 3));
    certifier.restore(given, true);
    assertThat(facts.records).containsExactly(given);
  }

  @Test
  void aTentativeStateGivesWayToTheViewThatIsProved() {
    facts.voice.setTentative(true);
    deliverUpTo(10);
    View other = Views.after(first, 10, all -> all);

    certifier.onViews(2, new Message.Views(List.of(proved(other, 1, 2, 3)), -1, Bytes.EMPTY));

    assertThat(facts.halted).isNull();
    assertThat(facts.voice.isContradicted()).isTrue();
    assertThat(facts.views.newest()).isEqualTo(other);
  }
}
