package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A non-empty, half-open range of keys, which compare as unsigned bytes. Immutable. */
@NullMarked
public final class KeyRange {
  /** The longest bound. Keys must be shorter, because the end of a single key is 1 byte longer. */
  public static final int MAX_BOUND_BYTES = 16 << 10;

  /** Every key. */
  public static final KeyRange ALL = new KeyRange(new byte[0], null);

  private final byte[] from;
  private final byte @Nullable [] to;

  private KeyRange(byte[] from, byte @Nullable [] to) {
    this.from = from;
    this.to = to;
  }

  /**
   * The keys from one bound up to another. The arrays must not change afterwards.
   *
   * @param to the first key beyond the range; null if it has no end
   * @throws IllegalArgumentException if the range is empty or a bound is too long
   */
  public static KeyRange of(byte[] from, byte @Nullable [] to) {
    if (from.length > MAX_BOUND_BYTES || (to != null && to.length > MAX_BOUND_BYTES)) {
      throw new IllegalArgumentException("a bound has more than " + MAX_BOUND_BYTES + " bytes");
    } else if (!isBelow(from, to)) {
      throw new IllegalArgumentException("the range is empty: its end must be above its start");
    }
    return new KeyRange(from, to);
  }

  /** The range of one key. */
  public static KeyRange only(byte[] key) {
    return of(key, Arrays.copyOf(key, key.length + 1));
  }

  static boolean isBelow(byte[] key, byte @Nullable [] end) {
    return end == null || Arrays.compareUnsigned(key, end) < 0;
  }

  /** The first key. Do not change the array. */
  public byte[] from() {
    return from;
  }

  /** The first key beyond the range, or null if it has no end. Do not change the array. */
  public byte @Nullable [] to() {
    return to;
  }

  /** Whether the key is in this range. */
  public boolean contains(byte[] key) {
    return !isBelow(key, from) && isBelow(key, to);
  }

  /** Whether all keys of the other range are in this one. */
  public boolean contains(KeyRange other) {
    return !isBelow(other.from, from) && (to == null || !isBelow(to, other.to));
  }

  /** The keys that are in both ranges, or null if there are none. */
  public @Nullable KeyRange intersection(KeyRange other) {
    byte[] start = isBelow(from, other.from) ? other.from : from;
    byte[] end = to != null && isBelow(to, other.to) ? to : other.to;
    return isBelow(start, end) ? new KeyRange(start, end) : null;
  }

  /** The keys of this range that follow the other one, or null if there are none. */
  public @Nullable KeyRange after(KeyRange other) {
    return other.to == null ? null : intersection(new KeyRange(other.to, null));
  }

  /** The keys of this range that precede the other one, or null if there are none. */
  @Nullable KeyRange before(KeyRange other) {
    return isBelow(from, other.from) ? intersection(new KeyRange(from, other.from)) : null;
  }

  void writeTo(ByteWriter out) {
    out.bytes(from).flag(to != null);
    if (to != null) {
      out.bytes(to);
    }
  }

  static KeyRange read(ByteReader in) throws RefusedException {
    byte[] from = in.bytes(MAX_BOUND_BYTES);
    byte[] to = in.flag() ? in.bytes(MAX_BOUND_BYTES) : null;
    Wire.require(isBelow(from, to), "the range is empty");
    return new KeyRange(from, to);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyRange that
        && Arrays.equals(from, that.from)
        && Arrays.equals(to, that.to);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(from) + Arrays.hashCode(to);
  }

  /** Such as {@code ["a", "m")} or {@code [start, end)}. Bytes other than ASCII are escaped. */
  @Override
  public String toString() {
    return "[%s, %s)"
        .formatted(from.length == 0 ? "start" : quoted(from), to == null ? "end" : quoted(to));
  }

  private static String quoted(byte[] key) {
    StringBuilder out = new StringBuilder("\"");
    for (byte each : key) {
      boolean plain = each >= ' ' && each <= '~' && each != '"' && each != '\\';
      out.append(plain ? String.valueOf((char) each) : "\\x%02x".formatted(each));
    }
    return out.append('"').toString();
  }
}
