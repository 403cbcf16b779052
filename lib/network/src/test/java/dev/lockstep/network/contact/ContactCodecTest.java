package dev.lockstep.network.contact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.NetworkLimits;
import dev.lockstep.network.contact.ContactFrame.Answer;
import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Calls;
import dev.lockstep.network.contact.ContactFrame.Offer;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Recall;
import dev.lockstep.network.contact.ContactFrame.Receipt;
import dev.lockstep.network.contact.ContactFrame.Receipts;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.ContactFrame.Witness;
import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContactCodecTest {
  private static final Tag TAG = new Tag(1, 2);
  private static final Digest DIGEST = new Digest(1, 2, 3, 4);
  private static final Receipt RECEIPT = new Receipt(DIGEST, TAG);

  private static Call call(Request.Kind kind, int bytes, int stamps) {
    Request request =
        new Request(kind, new ClientId(5, 6), 7, 8, new Bytes(new byte[bytes]), Bytes.EMPTY);
    return new Call(
        Payload.of(9, 1, new Message.ClientRequest(request, 1)),
        Collections.nCopies(stamps, new Stamp(0, 3, TAG)));
  }

  private static Answer answer(int bytes, int witnesses) {
    return new Answer(
        new Message.Reply(0, 7, 8, DIGEST, Outcome.EXECUTED, DIGEST, new Bytes(new byte[bytes]), 1),
        Collections.nCopies(witnesses, new Witness(2, TAG)));
  }

  private static ContactFrame again(ContactFrame frame) {
    return ContactCodec.decode(ContactCodec.encode(frame));
  }

  @Test
  void everyFrameComesBackAndNoPartOrExtensionOfItDoes() {
    Call longest = call(Request.Kind.ORDERED, ContactFrame.MOST_BYTES, ContactFrame.MOST_MEMBERS);
    for (ContactFrame frame :
        List.of(
            new Offer(2, 3, DIGEST),
            longest,
            new Calls(List.of(longest, call(Request.Kind.ORDERED, 0, 1))),
            call(Request.Kind.UNORDERED, 1, 4),
            new Receipts(List.of(RECEIPT)),
            answer(ContactFrame.MOST_BYTES, ContactFrame.MOST_MEMBERS),
            new Recall(4))) {
      byte[] bytes = ContactCodec.encode(frame);
      assertThat(ContactCodec.decode(bytes)).isEqualTo(frame);
      for (int length = 0; length <= bytes.length + 1; length++) {
        if (length != bytes.length) {
          assertThat(ContactCodec.decode(Arrays.copyOf(bytes, length))).isNull();
        }
      }
    }
  }

  @Test
  void whatIsTooLongTooManyOrNoCallIsRefused() {
    Call small = call(Request.Kind.ORDERED, 0, 1);
    assertThat(
            List.of(
                call(Request.Kind.ORDERED, ContactFrame.MOST_BYTES + 1, 1),
                call(Request.Kind.ORDERED, 0, ContactFrame.MOST_MEMBERS + 1),
                call(Request.Kind.ORDERED, 0, 0),
                call(Request.Kind.CLOSE, 0, 1),
                new Calls(Collections.nCopies(ContactFrame.MOST_ENTRIES + 1, small)),
                new Receipts(Collections.nCopies(ContactFrame.MOST_ENTRIES + 1, RECEIPT)),
                answer(ContactFrame.MOST_BYTES + 1, 1),
                answer(0, ContactFrame.MOST_MEMBERS + 1)))
        .allSatisfy(frame -> assertThat(again(frame)).isNull());
  }

  @Test
  void theTagsOfTheLargestGroupFitBesideAnyRequestOrResult() {
    Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    int room = NetworkLimits.forClients(limits).inboundFrameBytes() - limits.requestBytes();
    assertThat(ContactCodec.encode(call(Request.Kind.ORDERED, 0, ContactFrame.MOST_MEMBERS)))
        .hasSizeLessThanOrEqualTo(room);
    assertThat(ContactCodec.encode(call(Request.Kind.ORDERED, 0, ContactFrame.MOST_SIGNED_MEMBERS)))
        .hasSizeLessThanOrEqualTo(room - CodecLimits.DEFAULTS.signatureBytes());
    assertThat(ContactCodec.encode(answer(0, ContactFrame.MOST_MEMBERS)))
        .hasSizeLessThanOrEqualTo(room);
  }

  /** Replicas and clients of different releases must compute the same. */
  @Test
  void bytesAndTagsStayAsTheyAre() {
    PassKey key = new PassKey(DIGEST);
    Payload payload = call(Request.Kind.ORDERED, 1, 1).payload();
    List<Stamp> followers = List.of(new Stamp(1, 3, key.forFollower(payload)));
    Stamp leader = new Stamp(0, 3, key.forLeader(payload, followers));
    Message.Reply reply = answer(1, 0).reply();
    Tag ofReply = key.forReply(PassKey.covered(reply, 1, false, ContactRule.STANDARD), false);
    StringBuilder all = new StringBuilder();
    for (ContactFrame frame :
        List.of(
            new Offer(2, 3, DIGEST),
            new Calls(List.of(new Call(payload, List.of(followers.get(0), leader)))),
            new Receipts(List.of(new Receipt(DIGEST, ofReply))),
            new Answer(reply, List.of(new Witness(2, ofReply))),
            new Recall(4))) {
      all.append(Digest.hash(ContactCodec.encode(frame)));
    }
    assertThat(all).hasToString("1aa4165cd2d2017b11c606520057cff531b20139");
  }
}
