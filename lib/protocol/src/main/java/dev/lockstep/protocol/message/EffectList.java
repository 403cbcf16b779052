package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import org.jspecify.annotations.NullMarked;

/**
 * What consecutive instances did at the sender (RULES 48). If it begins later than was asked, the
 * sender has no earlier ones.
 *
 * @param checksums 8 bytes for each instance
 */
@NullMarked
public record EffectList(long first, Bytes checksums) implements Message.Separate {
  public static final int MAX_INSTANCES = 4096;

  /** How many instances it covers. */
  public int size() {
    return checksums.length() / Long.BYTES;
  }

  @Override
  public void handle(int from, MessageHandler to) {
    to.onEffectList(from, this);
  }

  static EffectList decode(Decoder in) throws DecodeException {
    return new EffectList(in.i64(), in.bytes(MAX_INSTANCES * Long.BYTES, "checksums"));
  }
}
