package dev.lockstep.api;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * A push whose end is only for clients that may read all keys. A replica takes this frame off, in a
 * group with an access policy. For Lockstep's own classes.
 *
 * <pre>
 * 7 fixed bytes, u8 length of the start, the start, the end
 * </pre>
 */
@NullMarked
public final class RestrictedPush {
  private static final byte[] MAGIC = {(byte) 0xff, 'P', 'U', 'S', 'H', 0, 1};
  private static final int HEAD_BYTES = MAGIC.length + 1;

  private RestrictedPush() {}

  /** Frames a message, of which any listener gets the first bytes, up to 255. */
  public static byte[] wrap(byte[] message, int openBytes) {
    return ByteBuffer.allocate(HEAD_BYTES + message.length)
        .put(MAGIC)
        .put((byte) openBytes)
        .put(message)
        .array();
  }

  /** What a client gets of a push. One without the frame is returned itself. */
  public static byte[] partFor(Permissions client, byte[] push) {
    if (push.length < HEAD_BYTES || !Arrays.equals(push, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return push;
    }
    int open = Math.min(push.length, HEAD_BYTES + (push[MAGIC.length] & 0xff));
    return Arrays.copyOfRange(
        push, HEAD_BYTES, client.allows(Need.all(Need.READ)) ? push.length : open);
  }
}
