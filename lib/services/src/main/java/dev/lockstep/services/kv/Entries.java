package dev.lockstep.services.kv;

import dev.lockstep.services.command.SnapshotOutput;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Where a {@link KeyValueService} keeps its entries. Both places give the same answers. */
@NullMarked
interface Entries {
  /** A value with the version of the write that stored it. Never changes. */
  record Stored(byte[] value, long version) {}

  /** Entries that no longer change, for a snapshot. */
  interface Frozen {
    /** Writes i64 their number, then for each bytes key, bytes value and i64 version. */
    void writeTo(SnapshotOutput out) throws IOException;

    /** Makes them the current ones again. */
    void revert();
  }

  @Nullable Stored get(byte[] key);

  void put(byte[] key, Stored stored);

  /** The length of a key's value, or -1. */
  int length(byte[] key);

  /** Returns the length of the value that the key had, or -1. */
  int remove(byte[] key);

  long size();

  /** The number of keys from {@code from} up to but without {@code to}; null is no bound. */
  long count(byte @Nullable [] from, byte @Nullable [] to);

  /** The entry with this many keys before it. */
  Map.Entry<byte[], Stored> entryAt(long rank);

  /** Visits the entries of a range, until the visitor returns false. */
  void scan(
      byte @Nullable [] from,
      byte @Nullable [] to,
      CowTree.Visitor<byte[], Stored, RuntimeException> visitor);

  /** Takes constant time. */
  Frozen freeze();

  /** Prepares for the entries of a snapshot. */
  void beginRestore();
}
