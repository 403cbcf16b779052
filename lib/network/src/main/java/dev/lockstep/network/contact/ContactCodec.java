package dev.lockstep.network.contact;

import static dev.lockstep.network.contact.ContactFrame.MOST_BYTES;
import static dev.lockstep.network.contact.ContactFrame.MOST_ENTRIES;
import static dev.lockstep.network.contact.ContactFrame.MOST_MEMBERS;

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
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a {@link ContactFrame}. The limits do not depend on a view, so whatever a correct
 * contact has decoded and passes on is well-formed everywhere.
 */
@NullMarked
public final class ContactCodec {
  /** Where a message has the version of its codec. */
  private static final int MARK = 0xe4;

  private static final int OFFER = 0;
  private static final int CALL = 1;
  private static final int CALLS = 2;
  private static final int RECEIPTS = 3;
  private static final int ANSWER = 4;
  private static final int RECALL = 5;

  private static final CodecLimits LIMITS = CodecLimits.of(MOST_BYTES, MOST_BYTES, 1, 1);

  /** More than a request or a reply has around its operation or result. */
  private static final int ENVELOPE_BYTES = 128;

  private ContactCodec() {}

  public static byte[] encode(ContactFrame frame) {
    Encoder out = new Encoder().u8(MARK);
    if (frame instanceof Offer offer) {
      out.u8(OFFER).i32(offer.leader()).i64(offer.pass()).digest(offer.secret());
    } else if (frame instanceof Call call) {
      put(out.u8(CALL), call);
    } else if (frame instanceof Calls calls) {
      out.u8(CALLS).i32(calls.calls().size());
      calls.calls().forEach(call -> put(out, call));
    } else if (frame instanceof Receipts receipts) {
      out.u8(RECEIPTS).i32(receipts.receipts().size());
      receipts.receipts().forEach(each -> put(out.digest(each.request()), each.tag()));
    } else if (frame instanceof Answer answer) {
      out.u8(ANSWER).bytes(new Bytes(Codec.encode(answer.reply())));
      out.i32(answer.witnesses().size());
      answer.witnesses().forEach(each -> put(out.i32(each.replica()), each.tag()));
    } else {
      out.u8(RECALL).i64(((Recall) frame).counter());
    }
    return out.toByteArray();
  }

  private static void put(Encoder out, Call call) {
    out.bytes(call.payload().bytes()).i32(call.stamps().size());
    call.stamps().forEach(stamp -> stamp.encodeTo(out));
  }

  private static void put(Encoder out, Tag tag) {
    out.i64(tag.high()).i64(tag.low());
  }

  /** Returns null if the bytes are no well-formed frame. */
  public static @Nullable ContactFrame decode(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != (byte) MARK) {
      return null;
    }
    Decoder in = new Decoder(bytes, LIMITS);
    try {
      in.u8();
      ContactFrame frame = frame(in);
      in.end();
      return frame;
    } catch (DecodeException e) {
      return null;
    }
  }

  private static ContactFrame frame(Decoder in) throws DecodeException {
    return switch (in.u8()) {
      case OFFER -> new Offer(in.i32(), in.i64(), in.digest());
      case CALL -> call(in);
      case CALLS -> new Calls(in.list(MOST_ENTRIES, Tag.BYTES, "calls", ContactCodec::call));
      case RECEIPTS ->
          new Receipts(
              in.list(
                  MOST_ENTRIES, Tag.BYTES, "receipts", at -> new Receipt(at.digest(), tag(at))));
      case ANSWER ->
          new Answer(
              reply(in),
              in.list(MOST_MEMBERS, Tag.BYTES, "witnesses", at -> new Witness(at.i32(), tag(at))));
      case RECALL -> new Recall(in.i64());
      default -> throw in.refuse("an unknown kind of frame");
    };
  }

  private static Call call(Decoder in) throws DecodeException {
    Payload payload =
        payload(in.bytes(MOST_BYTES + ENVELOPE_BYTES + LIMITS.signatureBytes(), "call"));
    List<Stamp> stamps =
        in.list(MOST_MEMBERS, Tag.BYTES, "stamps", at -> new Stamp(at.i32(), at.i64(), tag(at)));
    if (stamps.isEmpty()) {
      throw in.refuse("a call without a stamp");
    }
    return new Call(payload, stamps);
  }

  private static Payload payload(Bytes bytes) throws DecodeException {
    Decoder in = new Decoder(bytes.array(), LIMITS);
    long counter = in.i64();
    int contact = in.i32();
    byte[] rest = Arrays.copyOfRange(bytes.array(), in.position(), bytes.length());
    if (Codec.decode(rest, LIMITS) instanceof Message.ClientRequest message
        && (message.request().kind() == Request.Kind.ORDERED
            || message.request().kind() == Request.Kind.UNORDERED)) {
      return new Payload(counter, contact, message, bytes);
    }
    throw in.refuse("no command and no read");
  }

  private static Message.Reply reply(Decoder in) throws DecodeException {
    byte[] bytes = in.bytes(MOST_BYTES + ENVELOPE_BYTES, "reply").array();
    if (Codec.decode(bytes, LIMITS) instanceof Message.Reply reply) {
      return reply;
    }
    throw in.refuse("no reply");
  }

  private static Tag tag(Decoder in) throws DecodeException {
    return new Tag(in.i64(), in.i64());
  }
}
