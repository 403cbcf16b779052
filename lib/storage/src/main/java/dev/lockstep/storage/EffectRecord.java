package dev.lockstep.storage;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An instance's digest as a replica stores it, with the fingerprints of the code that gave it.
 *
 * @param signed whether the group may have signed statements about these effects
 * @param firstCode executed the instance first
 * @param lastCode is the latest other code that gave the same effects, or the first
 */
@NullMarked
public record EffectRecord(EffectDigest digest, boolean signed, long firstCode, long lastCode) {
  static final int BYTES = 64;
  private static final int CHECKED_BYTES = BYTES - Integer.BYTES;
  private static final short VERSION = 1;

  /** Whether this code is known to have given these effects. */
  public boolean isFrom(long code) {
    return code == firstCode || code == lastCode;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.putShort(VERSION).put((byte) digest.store().ordinal()).put((byte) (signed ? 1 : 0));
    out.putLong(digest.instance()).putLong(digest.batch());
    out.putLong(digest.replies()).putLong(digest.pushes()).putLong(digest.writes());
    out.putLong(firstCode).putLong(lastCode);
    return out.putInt(Frame.crc(out.array(), 0, CHECKED_BYTES)).array();
  }

  /** Null if the bytes are unwritten, damaged, or of another version or instance. */
  static @Nullable EffectRecord decode(byte[] bytes, long instance) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (in.getShort() != VERSION
        || in.getInt(CHECKED_BYTES) != Frame.crc(bytes, 0, CHECKED_BYTES)) {
      return null;
    }
    EffectDigest.Store[] stores = EffectDigest.Store.values();
    int store = Byte.toUnsignedInt(in.get());
    boolean signed = in.get() != 0;
    if (store >= stores.length || in.getLong() != instance) {
      return null;
    }
    EffectDigest digest =
        new EffectDigest(
            instance, in.getLong(), in.getLong(), in.getLong(), in.getLong(), stores[store]);
    return new EffectRecord(digest, signed, in.getLong(), in.getLong());
  }
}
