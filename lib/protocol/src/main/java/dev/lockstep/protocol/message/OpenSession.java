package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The operation of an OPEN request (RULES 9).
 *
 * @param nonce chosen by the client; the same identity and nonce always give the same session
 * @param deadlineMicros ordered time after which the OPEN has no effect any more
 * @param closes an older session of the same identity to close with it, or 0
 * @param endorsement the bytes of an {@link Endorsement}, which the host checks; or none
 */
public record OpenSession(long nonce, long deadlineMicros, long closes, Bytes endorsement) {
  public static final int BYTES = 24;

  /** Without an endorsement. */
  public OpenSession(long nonce, long deadlineMicros, long closes) {
    this(nonce, deadlineMicros, closes, Bytes.EMPTY);
  }

  public Bytes encode() {
    Encoder out = new Encoder(BYTES).i64(nonce).i64(deadlineMicros).i64(closes);
    return new Bytes(out.raw(endorsement.array()).toByteArray());
  }

  /** The group's time as it stands beside the refusal of an OPEN. */
  public static Bytes time(long micros) {
    return new Bytes(new Encoder(Long.BYTES).i64(micros).toByteArray());
  }

  /** Returns null when the operation is not a well-formed OPEN. */
  public static OpenSession decodeOrNull(Bytes operation) {
    if (operation.length() < BYTES || operation.length() > BYTES + Endorsement.BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(operation.array());
    return new OpenSession(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        new Bytes(Arrays.copyOfRange(operation.array(), BYTES, operation.length())));
  }
}
