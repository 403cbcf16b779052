package dev.lockstep.services.kv;

import dev.lockstep.api.SortedStore;
import dev.lockstep.services.command.SnapshotOutput;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Entries in the host's store, each value followed by its i64 version. The replica checkpoints,
 * reverts and restores the store, so a snapshot lists none of them. Ranks are found by scanning.
 */
@NullMarked
final class StoreEntries implements Entries {
  private final SortedStore store;

  StoreEntries(SortedStore store) {
    this.store = store;
  }

  /** What the entries count towards the quota, if each has this overhead. */
  long cost(int entryBytes) {
    return store.bytes() + store.size() * (entryBytes - Long.BYTES);
  }

  private static Stored decode(byte[] bytes) {
    int length = bytes.length - Long.BYTES;
    return new Stored(Arrays.copyOf(bytes, length), ByteBuffer.wrap(bytes).getLong(length));
  }

  @Override
  public @Nullable Stored get(byte[] key) {
    byte[] bytes = store.get(key);
    return bytes == null ? null : decode(bytes);
  }

  @Override
  public void put(byte[] key, Stored stored) {
    store.put(
        key,
        ByteBuffer.allocate(stored.value().length + Long.BYTES)
            .put(stored.value())
            .putLong(stored.version())
            .array());
  }

  @Override
  public int length(byte[] key) {
    return Math.max(-1, store.length(key) - Long.BYTES);
  }

  @Override
  public int remove(byte[] key) {
    int before = length(key);
    store.delete(key);
    return before;
  }

  @Override
  public long size() {
    return store.size();
  }

  @Override
  public long count(byte @Nullable [] from, byte @Nullable [] to) {
    if ((from == null || from.length == 0) && to == null) {
      return store.size();
    }
    long[] count = {0};
    store.scan(
        from,
        to,
        (key, value) -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  @Override
  public Map.Entry<byte[], Stored> entryAt(long rank) {
    long[] before = {Objects.checkIndex(rank, store.size())};
    List<Map.Entry<byte[], Stored>> found = new ArrayList<>();
    store.scan(
        null,
        null,
        (key, value) -> {
          if (before[0]-- == 0) {
            found.add(Map.entry(key, decode(value)));
          }
          return found.isEmpty();
        });
    return found.get(0);
  }

  @Override
  public void scan(
      byte @Nullable [] from,
      byte @Nullable [] to,
      CowTree.Visitor<byte[], Stored, RuntimeException> visitor) {
    store.scan(from, to, (key, value) -> visitor.visit(key, decode(value)));
  }

  @Override
  public Frozen freeze() {
    return new Frozen() {
      @Override
      public void writeTo(SnapshotOutput out) throws IOException {
        out.i64(0);
      }

      @Override
      public void revert() {
        // The replica has reverted the store.
      }
    };
  }

  @Override
  public void beginRestore() {
    // The replica has restored the store, or emptied it for a snapshot that lists its entries.
  }
}
