package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Need;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A half-open interval of keys, in the order of unsigned bytes. */
@NullMarked
public final class KeyRange {
  /** The {@code range_end} that means no upper bound, and also the least key. */
  public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  final byte[] from;

  /** Null if there is no upper bound. */
  final byte @Nullable [] to;

  KeyRange(byte[] from, byte @Nullable [] to) {
    this.from = from;
    this.to = to;
  }

  /** The keys that a request's {@code key} and {@code range_end} select. */
  public static KeyRange of(ByteString key, ByteString end) {
    byte[] from = key.toByteArray();
    if (end.isEmpty()) {
      return new KeyRange(from, successor(from));
    }
    return new KeyRange(from, end.equals(ZERO) ? null : end.toByteArray());
  }

  /** The {@code range_end} that selects all keys with this prefix. */
  public static ByteString prefixEnd(ByteString prefix) {
    for (int i = prefix.size() - 1; i >= 0; i--) {
      if (prefix.byteAt(i) != (byte) 0xff) {
        byte[] end = prefix.substring(0, i + 1).toByteArray();
        end[i]++;
        return ByteString.copyFrom(end);
      }
    }
    return ZERO;
  }

  /** The least key that is greater than this one. */
  static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  Need need(String right) {
    return Need.range(right, from, to);
  }

  public boolean isEmpty() {
    return !endsAfter(from);
  }

  public boolean contains(byte[] key) {
    return ORDER.compare(from, key) <= 0 && endsAfter(key);
  }

  boolean endsAfter(byte[] key) {
    return to == null || ORDER.compare(key, to) < 0;
  }

  boolean covers(KeyRange other) {
    return ORDER.compare(from, other.from) <= 0
        && (to == null || (other.to != null && ORDER.compare(other.to, to) <= 0));
  }
}
