package dev.lockstep.storage.rolling;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The changes since the last segment, each key once. Not thread-safe while it changes. */
@NullMarked
final class Changes {
  /** They become a segment when they weigh this many pieces. Part of the format. */
  private static final int PIECES_PER_SEGMENT = 4;

  /**
   * What an entry weighs beside its bytes, which bounds the heap for small ones. Part of the
   * format.
   */
  private static final int ENTRY_WEIGHT = 64;

  final NavigableMap<byte[], Change> byKey;

  /** Encoded bytes that were written or made obsolete. It sets the length of the slice. */
  long pace;

  Changes() {
    byKey = new TreeMap<>(Arrays::compareUnsigned);
  }

  Changes(Changes other) {
    byKey = new TreeMap<>(other.byKey);
    pace = other.pace;
  }

  static long fullWeight(int pieceBytes) {
    return (long) PIECES_PER_SEGMENT * pieceBytes;
  }

  /**
   * Adds a change, and returns the one that it replaces here.
   *
   * @param replacedBytes the encoded length of the key's entry in the store, or 0
   */
  @Nullable Change add(Change change, int replacedBytes) {
    Change before = byKey.put(change.key(), change);
    pace +=
        before == null
            ? Math.max(change.bytes(), replacedBytes)
            : Math.max(0, change.bytes() - before.bytes());
    return before;
  }

  /** Takes back an {@link #add} that returned {@code before}. The caller resets the pace. */
  void undo(byte[] key, @Nullable Change before) {
    if (before == null) {
      byKey.remove(key);
    } else {
      byKey.put(key, before);
    }
  }

  boolean isFull(int pieceBytes) {
    return pace + (long) ENTRY_WEIGHT * byKey.size() >= fullWeight(pieceBytes);
  }

  /** Whether an {@link #add} with these arguments could make it full. */
  boolean mayFill(Change change, int replacedBytes, int pieceBytes) {
    return pace + Math.max(change.bytes(), replacedBytes) + ENTRY_WEIGHT * (byKey.size() + 1L)
        >= fullWeight(pieceBytes);
  }

  void writeTo(DataOutputStream out) throws IOException {
    out.writeLong(pace);
    for (Change change : byKey.values()) {
      change.writeTo(out);
    }
    Change.writeKey(out, null);
  }

  /** Refuses changes that should have become a segment, so a forgery cannot fill the heap. */
  static Changes read(DataInputStream in, int pieceBytes) throws IOException {
    Changes changes = new Changes();
    changes.pace = in.readLong();
    if (changes.pace < 0 || changes.pace >= fullWeight(pieceBytes)) {
      throw Front.malformed("its open changes have the pace " + changes.pace);
    }
    long bytes = 0;
    for (Change each = Change.read(in, null); each != null; each = Change.read(in, each)) {
      changes.byKey.put(each.key(), each);
      bytes += each.bytes();
      if (bytes > changes.pace || changes.isFull(pieceBytes)) {
        throw Front.malformed("it has too many open changes");
      }
    }
    return changes;
  }
}
