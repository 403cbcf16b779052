package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A key that is being written. Its numbers and texts sort as bytes, and show where they end. */
@NullMarked
final class KeyBytes {
  private byte[] bytes;
  private int size;

  KeyBytes(byte[] prefix) {
    bytes = Arrays.copyOf(prefix, prefix.length + 32);
    size = prefix.length;
  }

  private void reserve(int count) {
    if (bytes.length - size < count) {
      bytes = Arrays.copyOf(bytes, Math.max(size + count, 2 * size));
    }
  }

  KeyBytes put(long number) {
    reserve(Long.BYTES);
    for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      bytes[size++] = (byte) ((number ^ Long.MIN_VALUE) >>> shift);
    }
    return this;
  }

  static long number(ByteBuffer in) {
    return in.getLong() ^ Long.MIN_VALUE;
  }

  /** UTF-8 has no byte 255, so each byte can be raised by one, which leaves 0 to end the text. */
  void put(String text) {
    byte[] encoded = CanonicalJson.wellFormed(text).getBytes(UTF_8);
    reserve(encoded.length + 1);
    for (byte each : encoded) {
      bytes[size++] = (byte) (each + 1);
    }
    bytes[size++] = 0;
  }

  static String text(ByteBuffer in) {
    int length = 0;
    while (in.get(in.position() + length) != 0) {
      length++;
    }
    byte[] encoded = new byte[length];
    for (int i = 0; i < length; i++) {
      encoded[i] = (byte) (in.get() - 1);
    }
    in.get();
    return new String(encoded, UTF_8);
  }

  byte[] toArray() {
    return Arrays.copyOf(bytes, size);
  }
}
