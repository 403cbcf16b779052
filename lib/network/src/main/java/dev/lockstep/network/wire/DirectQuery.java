package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The frame that asks one replica. Its answer is a {@link Message.Reply} that names no request: the
 * session is -1, the sequence is the query's id, and the result starts with a {@link Status} byte.
 * A replica of release 1e4b0723 drops the frame, as it drops any that it cannot decode.
 *
 * @param attest whether a signed statement is wanted
 */
@NullMarked
public record DirectQuery(boolean attest, long id, Bytes query) {
  /** Where a message has the version of its codec. */
  private static final byte MARK = (byte) 0xe2;

  private static final int HEAD_BYTES = 2 + Long.BYTES;
  private static final long SESSION = -1;

  /** What became of a query. */
  public enum Status {
    /** The answer follows. For an attestation, that is 64 bytes of signature and the text. */
    ANSWERED,
    /** The replica is behind or busy, and may be asked again. */
    LATER,
    /** The replica will not answer; the reason follows in UTF-8. */
    REFUSED
  }

  /** The content of a reply. */
  public record Answer(Status status, byte[] payload) {
    /** The status without a payload. */
    public static Answer later() {
      return new Answer(Status.LATER, new byte[0]);
    }

    /** A refusal with its reason. */
    public static Answer refused(String reason) {
      return new Answer(Status.REFUSED, reason.getBytes(UTF_8));
    }

    /** A reply that is malformed counts as a refusal. */
    public static Answer of(Message.Reply reply) {
      if (reply.outcome() == Outcome.BUSY) {
        return later();
      }
      byte[] result = reply.result() == null ? new byte[0] : reply.result().array();
      if (result.length == 0 || (result[0] & 0xff) >= Status.values().length) {
        return refused("its answer is malformed");
      }
      return new Answer(Status.values()[result[0]], Arrays.copyOfRange(result, 1, result.length));
    }

    /** The reason of a refusal, made safe to print. */
    public String reason() {
      return new String(payload, 0, Math.min(payload.length, 200), UTF_8).replaceAll("[^ -~]", "?");
    }
  }

  /** Whether the frame is a direct query rather than a message. */
  public static boolean isQuery(byte[] frame) {
    return frame.length > 0 && frame[0] == MARK;
  }

  /** Whether the message answers a direct query. */
  public static boolean isAnswer(Message message) {
    return message instanceof Message.Reply reply
        && reply.session() == SESSION
        && reply.requestDigest().equals(Digest.ZERO);
  }

  public byte[] encode() {
    return new Encoder(HEAD_BYTES + query.length())
        .u8(MARK & 0xff)
        .flag(attest)
        .i64(id)
        .raw(query.array())
        .toByteArray();
  }

  /** Returns null if the frame is malformed, or its query is longer than the limit. */
  public static @Nullable DirectQuery decode(byte[] frame, int maxQueryBytes) {
    if (!isQuery(frame)
        || frame.length < HEAD_BYTES
        || frame.length - HEAD_BYTES > maxQueryBytes
        || (frame[1] & 0xff) > 1) {
      return null;
    }
    return new DirectQuery(
        frame[1] == 1,
        ByteBuffer.wrap(frame).getLong(2),
        new Bytes(Arrays.copyOfRange(frame, HEAD_BYTES, frame.length)));
  }

  /** The reply that carries an answer. */
  public Message.Reply reply(int view, Answer answer) {
    byte[] payload = answer.payload();
    Encoder result = new Encoder(1 + payload.length).u8(answer.status().ordinal()).raw(payload);
    return reply(view, Outcome.EXECUTED, new Bytes(result.toByteArray()));
  }

  /** The reply to a client that has exceeded its budget. */
  public Message.Reply busy(int view) {
    return reply(view, Outcome.BUSY, Bytes.EMPTY);
  }

  private Message.Reply reply(int view, Outcome outcome, Bytes result) {
    return new Message.Reply(view, SESSION, id, Digest.ZERO, outcome, Digest.ZERO, result, 0);
  }
}
