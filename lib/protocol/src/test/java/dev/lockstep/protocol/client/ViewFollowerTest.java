package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.ClientActions.Ignored;
import dev.lockstep.protocol.ledger.ViewChain;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.replica.TestCrypto;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** RULES 31 and 35: a client that trusts one view comes to the newest by itself. */
class ViewFollowerTest {
  private final TestCrypto crypto = new TestCrypto();
  private final ViewChain chain = new ViewChain(Domains.only(ClientHarness.CLUSTER), crypto);
  private final View first = Views.managed(ClientHarness.byzantine(4));
  private final ClientHarness harness = ClientHarness.open(new ClientHarness(first));

  @BeforeEach
  void asksAtItsStartAndAfterAReconnect() {
    harness.client.onReconnect(2);
    assertThat(harness.asked).containsExactly(0, 1, 2, 3, 2);
    harness.asked.clear();
  }

  /** As many views as there are ids, each without its first member and with another one. */
  private List<CertifiedView> chainTo(int last) {
    List<CertifiedView> certified = new ArrayList<>();
    View before = first;
    for (int id = 4; before.id() < last; id++) {
      int joiner = id;
      int leaver = id - 4;
      View next =
          Views.after(
              before, 10L * id, all -> all.withMember(new Member(joiner, 1)).without(leaver));
      certified.add(new CertifiedView(next, signatures(before, next)));
      before = next;
    }
    return certified;
  }

  private List<Signed> signatures(View before, View next) {
    return before.members().stream()
        .limit(3)
        .map(Member::replica)
        .map(id -> new Signed(id, crypto.signer(id).sign(chain.statement(next))))
        .toList();
  }

  private static Message.Views views(List<CertifiedView> chain) {
    return new Message.Views(chain, -1, Bytes.EMPTY);
  }

  private void replyIn(int view, int replica, Request request) {
    Digest digest = ResultDigest.of(Outcome.EXECUTED, ClientHarness.bytes("x"));
    harness.client.onReply(
        replica,
        ClientHarness.reply(request, view, Outcome.EXECUTED, digest, ClientHarness.bytes("x")));
  }

  /** It slept through ten changes; of those that it knew nobody is a member any more. */
  @Test
  void followsTheChainToAGroupOfStrangers() {
    harness.invoke(1);
    Request request = harness.request();
    replyIn(10, 0, request);
    assertThat(harness.asked).containsExactly(0, 1, 2, 3);
    harness.client.onReply(0, views(chainTo(10)));
    assertThat(harness.client.view().members())
        .extracting(Member::replica)
        .containsExactly(10, 11, 12, 13);
    assertThat(harness.followed).hasSize(10);
    assertThat(harness.client.chain()).isEqualTo(chainTo(10));
    assertThat(harness.receivers()).containsExactly(10, 11, 12, 13);
    harness.executedFrom(List.of(10, 12, 13), request, "x");
    assertThat(harness.value(1)).isEqualTo("x");
  }

  /** There may be more views than one message holds. */
  @Test
  void asksForTheRest() {
    List<CertifiedView> all = chainTo(6);
    harness.client.onReply(2, views(all.subList(0, 4)));
    assertThat(harness.client.view().id()).isEqualTo(4);
    assertThat(harness.asked).containsExactly(2);
    harness.client.onReply(2, views(all));
    assertThat(harness.client.view().id()).isEqualTo(6);
  }

  @Test
  void staysWithWhatIsProved() {
    List<CertifiedView> all = chainTo(3);
    View forged = all.get(1).view();
    harness.client.onReply(0, views(List.of(all.get(0), new CertifiedView(forged, List.of()))));
    assertThat(harness.client.view().id()).isEqualTo(1);
    harness.client.onReply(0, views(List.of(all.get(2))));
    assertThat(harness.client.view().id()).isEqualTo(1);
    assertThat(harness.ignored).containsExactly(Ignored.MALFORMED, Ignored.MALFORMED);
  }

  /** Nobody whom it knows may be there any more, except for some who wait to be asked. */
  @Test
  void asksAlsoWhenNobodyAnswers() {
    harness.invoke(1);
    harness.at(1000);
    assertThat(harness.asked).containsExactly(0, 1, 2, 3);
    ClientHarness fixed = ClientHarness.open(ClientHarness.byzantine(4));
    fixed.invoke(1);
    fixed.at(1000);
    assertThat(fixed.asked).isEmpty();
  }

  @Test
  void isNotMadeToAskByLiesMoreThanNowAndThen() {
    harness.invoke(1);
    Request request = harness.request();
    for (int view = 1; view < 100; view++) {
      replyIn(view, 3, request);
    }
    assertThat(harness.asked).hasSize(4);
  }

  @Test
  void followsViewsFromBeforeARestoreAndTheViewOfTheRestore() {
    List<CertifiedView> all = chainTo(3);
    View restored = all.get(2).view();
    Domains.Restored restore =
        new Domains.Restored(restored.firstInstance() - 1, Digest.ZERO, restored);
    all.set(2, new CertifiedView(restored, List.of()));
    harness.client.setGenerations(new Domains(ClientHarness.CLUSTER, List.of(restore)));

    harness.client.onReply(0, views(all));

    assertThat(harness.client.view()).isEqualTo(restored);
  }
}
