package dev.lockstep.replica.repair;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A question or an answer between the storage of two replicas. It bypasses the protocol core, so a
 * replica that cannot start yet takes part.
 *
 * @param id chosen by the asker, and repeated in the answer
 * @param instance in a question, the one that it is about; in an answer, the last one that the
 *     sender has delivered
 * @param payload empty in an answer if the sender has nothing to give
 */
@NullMarked
record StorageFrame(Kind kind, long id, long instance, byte[] payload) {
  /** Where a message has the version of its codec. */
  private static final byte MARK = (byte) 0xe3;

  private static final int HEAD_BYTES = 2 + 2 * Long.BYTES;

  enum Kind {
    ANSWER(-1),
    /** With a digest. The answer is the piece. */
    PIECE(Digest.BYTES),
    /** With the last instance that is wanted. The answer is a run of records. */
    DECISIONS(Long.BYTES),
    /** The answer is a hash and its signature, or one byte if they may still come. */
    VOUCHER(0);

    private final int payloadBytes;

    Kind(int payloadBytes) {
      this.payloadBytes = payloadBytes;
    }
  }

  /** Null for any other frame. */
  static @Nullable StorageFrame decode(byte[] frame) {
    if (frame.length < HEAD_BYTES
        || frame[0] != MARK
        || (frame[1] & 0xff) >= Kind.values().length) {
      return null;
    }
    Kind kind = Kind.values()[frame[1]];
    ByteBuffer in = ByteBuffer.wrap(frame, 2, 2 * Long.BYTES);
    return kind == Kind.ANSWER || frame.length == HEAD_BYTES + kind.payloadBytes
        ? new StorageFrame(
            kind, in.getLong(), in.getLong(), Arrays.copyOfRange(frame, HEAD_BYTES, frame.length))
        : null;
  }

  byte[] encode() {
    return new Encoder(HEAD_BYTES + payload.length)
        .u8(MARK & 0xff)
        .u8(kind.ordinal())
        .i64(id)
        .i64(instance)
        .raw(payload)
        .toByteArray();
  }

  Decoder fields() {
    return new Decoder(payload, CodecLimits.DEFAULTS);
  }
}
