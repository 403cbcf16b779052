package dev.lockstep.protocol.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Numbers in byte arrays. Written and read whole: byte by byte, what encodes a message is so much
 * code that compiling it takes a new process seconds.
 */
final class BigEndian {
  static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private BigEndian() {}

  static Digest digest(byte[] bytes, int from) {
    return new Digest(
        (long) LONGS.get(bytes, from),
        (long) LONGS.get(bytes, from + 8),
        (long) LONGS.get(bytes, from + 16),
        (long) LONGS.get(bytes, from + 24));
  }
}
