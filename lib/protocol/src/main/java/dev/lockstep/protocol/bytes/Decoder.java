package dev.lockstep.protocol.bytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads what {@link Encoder} wrote, and nothing else: of all byte strings only the canonical one of
 * a value is accepted (RULES 37). The bytes come from outside and may be anything. Every read
 * checks that the bytes are there, and every length and count is checked against its limit and
 * against what remains before anything is allocated for it; so what is allocated is bounded by the
 * length of the input, times a small constant. Not thread-safe.
 */
public final class Decoder {
  /** Reads one element of a list. */
  @FunctionalInterface
  public interface Element<T> {
    T read(Decoder in) throws DecodeException;
  }

  private final byte[] input;
  private final CodecLimits limits;
  private int position; // invariant: 0 <= position <= input.length

  /** The decoder reads the array itself; nobody may write to it until decoding is done. */
  public Decoder(byte[] input, CodecLimits limits) {
    this.input = input;
    this.limits = limits;
  }

  public CodecLimits limits() {
    return limits;
  }

  public int remaining() {
    return input.length - position;
  }

  /** How many bytes were read. */
  public int position() {
    return position;
  }

  /**
   * The digest of something that was just read, without writing it again: its bytes are canonical.
   *
   * @param before what is hashed in front of it
   * @param start the position at which it begins
   */
  public Digest hashOfRead(Encoder before, int start) {
    return before.hashWith(input, start, position - start);
  }

  /** The exception that refuses the input for what was read last. */
  public DecodeException refuse(String reason) {
    return new DecodeException(reason + ", before byte " + position + " of " + input.length);
  }

  private void need(int bytes) throws DecodeException {
    if (remaining() < bytes) {
      throw refuse(bytes + " more bytes wanted, only " + remaining() + " left");
    }
  }

  /** Passes over what {@link #bytes} would copy, and returns its length. */
  public int skipBytes(int most, String what) throws DecodeException {
    int length = i32();
    if (length < 0 || length > most) {
      throw refuse(what + " of " + length + " bytes, not 0 to " + most);
    }
    need(length);
    position += length;
    return length;
  }

  /** An unsigned byte. */
  public int u8() throws DecodeException {
    need(1);
    return input[position++] & 0xff;
  }

  public boolean flag() throws DecodeException {
    int value = u8();
    if (value > 1) {
      throw refuse("flag is " + value + ", not 0 or 1");
    }
    return value == 1;
  }

  /** A constant of an enumeration, by its ordinal. */
  public <E> E oneOf(E[] constants, String what) throws DecodeException {
    int ordinal = u8();
    if (ordinal >= constants.length) {
      throw refuse("unknown " + what + " " + ordinal);
    }
    return constants[ordinal];
  }

  public int i32() throws DecodeException {
    need(4);
    int value = (int) BigEndian.INTS.get(input, position);
    position += Integer.BYTES;
    return value;
  }

  public long i64() throws DecodeException {
    need(Long.BYTES);
    long value = (long) BigEndian.LONGS.get(input, position);
    position += Long.BYTES;
    return value;
  }

  public Digest digest() throws DecodeException {
    need(Digest.BYTES);
    Digest digest = BigEndian.digest(input, position);
    position += Digest.BYTES;
    return digest;
  }

  /** A length-prefixed byte string of at most {@code most} bytes. */
  public Bytes bytes(int most, String what) throws DecodeException {
    int length = skipBytes(most, what);
    return length == 0
        ? Bytes.EMPTY
        : new Bytes(Arrays.copyOfRange(input, position - length, position));
  }

  /**
   * A counted list of at most {@code most} elements.
   *
   * @param leastBytes what the shortest element takes, more than 0; a count that the remaining
   *     bytes cannot hold is refused at once
   */
  public <T> List<T> list(int most, int leastBytes, String what, Element<T> element)
      throws DecodeException {
    int count = i32();
    if (count < 0 || count > most) {
      throw refuse(count + " " + what + ", not 0 to " + most);
    }
    if (count > remaining() / leastBytes) {
      throw refuse(count + " " + what + " do not fit the " + remaining() + " bytes left");
    }
    List<T> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.read(this));
    }
    return list;
  }

  /** To be called last: bytes that nobody reads are not canonical. */
  public void end() throws DecodeException {
    if (remaining() > 0) {
      throw refuse(remaining() + " bytes too many");
    }
  }

  /** A length-prefixed text of at most {@code most} bytes of well-formed UTF-8. */
  public String text(int most, String what) throws DecodeException {
    byte[] bytes = bytes(most, what).array();
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
      throw refuse(what + " is not UTF-8");
    }
    return text;
  }

  /** A counted list of at most {@code most} texts, each of at most {@code bytes} bytes. */
  public List<String> texts(int most, int bytes, String what) throws DecodeException {
    return list(most, Integer.BYTES, what, each -> each.text(bytes, what));
  }
}
