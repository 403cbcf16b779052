package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who answers whole, who by a digest, and who not at all. */
class RepliesTest {
  private static final ClientId CLIENT = new ClientId(0, 1);
  private static final Request READ =
      new Request(Request.Kind.UNORDERED, CLIENT, 1, 1, Bytes.EMPTY, Bytes.EMPTY);

  private final PartFixture facts = new PartFixture(2);
  private final Replies replies =
      new Replies(
          facts.self,
          facts.views,
          facts.log,
          facts.voice,
          new ReplyCache(facts.view.limits()),
          facts);

  private void answer(int replier, int bytes) {
    replies.onRead(CLIENT, READ, replier, ServiceResult.of(new Bytes(new byte[bytes])));
  }

  /** One whole answer and f+1 digests tell a client as much as n whole ones. */
  @Test
  void largeResultsComeWholeFromTheOneThatWasNamed() {
    answer(2, 1_000);
    answer(3, 1_000);
    answer(-1, 1_000);
    answer(3, 10);
    List<Bytes> results =
        facts.replies.stream().map(reply -> ((Message.Reply) reply).result()).toList();
    assertThat(results.get(0).length()).isEqualTo(1_000);
    assertThat(results.get(1)).isNull();
    assertThat(results.get(2).length()).isEqualTo(1_000);
    assertThat(results.get(3).length()).isEqualTo(10);
    assertThat(((Message.Reply) facts.replies.get(1)).resultDigest())
        .isEqualTo(((Message.Reply) facts.replies.get(0)).resultDigest());
  }

  /** Its word would count like that of a correct replica, and be that of whoever sent the state. */
  @Test
  void aReplicaWhoseStateIsNotProvedSaysNothing() {
    facts.voice.setTentative(true);
    answer(2, 10);
    replies.refuse(READ, 2, Outcome.BUSY);
    assertThat(facts.replies).isEmpty();
  }

  @Test
  void answersThatWaitForACertificateAreBoundedInBytes() {
    View next = Views.after(Views.managed(facts.view), 1, all -> all);
    facts.views.decide(next);
    Bytes megabyte = new Bytes(new byte[1 << 20]);
    Message.Reply reply =
        new Message.Reply(
            next.id(), 1, 1, READ.digest(), Outcome.EXECUTED, READ.digest(), megabyte, 0);
    for (int i = 0; i < 100; i++) {
      replies.answer(CLIENT, -1, reply);
    }
    assertThat(facts.replies).isEmpty();

    facts.views.certify(new CertifiedView(next, List.of()));
    replies.onCertified(next);

    assertThat(facts.replies).hasSize(16);
  }
}
