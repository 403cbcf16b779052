package dev.lockstep.protocol.bytes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Writes canonical bytes: fixed field order, big-endian integers, length-prefixed byte strings
 * (RULES 37). The same value always gives the same bytes, so they can be hashed and signed. Not
 * thread-safe.
 */
public final class Encoder {
  private byte[] buffer;
  private int length;

  public Encoder() {
    this(256);
  }

  public Encoder(int capacity) {
    buffer = new byte[capacity];
  }

  /** Makes room for so many bytes more; returns where they begin. */
  private int take(int more) {
    int start = length;
    if (buffer.length - start < more) {
      grow(more);
    }
    length = start + more;
    return start;
  }

  private void grow(int more) {
    buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more));
  }

  /**
   * Just so many bytes are to follow: a long value then stands in one array, which is not copied.
   */
  public Encoder expect(int more) {
    buffer = Arrays.copyOf(buffer, Math.addExact(length, more));
    return this;
  }

  public Encoder u8(int value) {
    int at = take(1);
    buffer[at] = (byte) value;
    return this;
  }

  public Encoder flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  public Encoder i32(int value) {
    int at = take(Integer.BYTES);
    BigEndian.INTS.set(buffer, at, value);
    return this;
  }

  public Encoder i64(long value) {
    int at = take(Long.BYTES);
    BigEndian.LONGS.set(buffer, at, value);
    return this;
  }

  public Encoder digest(Digest value) {
    int at = take(Digest.BYTES);
    BigEndian.LONGS.set(buffer, at, value.a());
    BigEndian.LONGS.set(buffer, at + 8, value.b());
    BigEndian.LONGS.set(buffer, at + 16, value.c());
    BigEndian.LONGS.set(buffer, at + 24, value.d());
    return this;
  }

  public Encoder bytes(Bytes value) {
    i32(value.length());
    return raw(value.array());
  }

  public Encoder raw(byte[] value) {
    int at = take(value.length);
    System.arraycopy(value, 0, buffer, at, value.length);
    return this;
  }

  /** A domain separation label in front of what is hashed or signed. */
  public Encoder label(String ascii) {
    u8(ascii.length());
    return raw(ascii.getBytes(StandardCharsets.ISO_8859_1));
  }

  public int length() {
    return length;
  }

  /** What was written. A buffer that is full is given away: whatever follows goes to a new one. */
  public byte[] toByteArray() {
    return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
  }

  /** SHA-256 of what was written so far. */
  public Digest hash() {
    return Digest.hash(buffer, length);
  }

  /** As {@code bytes(last).hash()}, but does not copy the bytes. */
  public Digest hashWith(Bytes last) {
    i32(last.length());
    return Digest.hash(buffer, length, last.array(), 0, last.length());
  }

  /** SHA-256 of what was written so far and these bytes after it. */
  Digest hashWith(byte[] more, int from, int moreLength) {
    return Digest.hash(buffer, length, more, from, moreLength);
  }

  /** A length-prefixed text in UTF-8. */
  public Encoder text(String value) {
    return bytes(new Bytes(value.getBytes(StandardCharsets.UTF_8)));
  }

  /** A counted list of texts. */
  public Encoder texts(List<String> values) {
    i32(values.size());
    values.forEach(this::text);
    return this;
  }
}
