package dev.lockstep.storage.rolling;

import dev.lockstep.api.SortedStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A key with its value, or with null if it was deleted. The arrays never change. */
@NullMarked
public record Change(byte[] key, byte @Nullable [] value) {
  /** The length of the mark that ends a run of changes. */
  static final int END_BYTES = Short.BYTES;

  private static final int OVERHEAD_BYTES = Short.BYTES + Integer.BYTES;
  private static final int DELETED = -1;

  /** The length of a value, or -1 for none. */
  public static int lengthOf(byte @Nullable [] value) {
    return value == null ? DELETED : value.length;
  }

  /** The encoded length. */
  public int bytes() {
    return bytes(key, value == null ? 0 : value.length);
  }

  static int bytes(byte[] key, int valueLength) {
    return OVERHEAD_BYTES + key.length + valueLength;
  }

  void writeTo(DataOutputStream out) throws IOException {
    writeKey(out, key);
    out.writeInt(lengthOf(value));
    if (value != null) {
      out.write(value);
    }
  }

  /** A null key ends a run of changes, and as a bound it is the end of all keys. */
  static void writeKey(DataOutputStream out, byte @Nullable [] key) throws IOException {
    out.writeShort(key == null ? 0 : key.length + 1);
    if (key != null) {
      out.write(key);
    }
  }

  static byte @Nullable [] readKey(DataInputStream in) throws IOException {
    int length = in.readUnsignedShort() - 1;
    return length < 0 ? null : readBytes(in, length, SortedStore.MAX_KEY_BYTES);
  }

  /** The change after {@code previous} in a run, or null at its end. The bytes may be forged. */
  static @Nullable Change read(DataInputStream in, @Nullable Change previous) throws IOException {
    byte[] key = readKey(in);
    if (key == null) {
      return null;
    } else if (previous != null && Arrays.compareUnsigned(previous.key, key) >= 0) {
      throw Front.malformed("its keys are not in ascending order");
    }
    int length = in.readInt();
    return new Change(
        key, length == DELETED ? null : readBytes(in, length, SortedStore.MAX_VALUE_BYTES));
  }

  private static byte[] readBytes(DataInputStream in, int length, int max) throws IOException {
    if (length < 0 || length > max) {
      throw Front.malformed("a length is " + length + ", not 0 to " + max);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
