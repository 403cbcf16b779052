package dev.lockstep.apps.shards;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.DiskReserve;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@code kv} service {@link Partitionable}. A slice is i64 the store's last version and a
 * list of entries. The target raises its version to that one, so that a compare-and-set cannot meet
 * an old version again.
 */
@NullMarked
public final class KeyValuePartitions
    implements Partitionable, ServiceWrapper, ManagedService, DiskReserve, AccessControlled {
  /** The size of a range with more entries is estimated from this many. */
  private static final int SIZE_SAMPLES = 2048;

  private static final int ENTRY_OVERHEAD_BYTES = 16;
  private static final int REMOVED_AT_ONCE = 1024;
  private static final long MAX_SCANNED_BYTES = 64L << 20;
  private static final long MAX_VERSION = 1L << 62;

  private final KeyValueService store;

  /** Wraps a store. {@link Shard#around} does this by itself. */
  public KeyValuePartitions(KeyValueService store) {
    this.store = store;
  }

  @Override
  public String format() {
    return "kv/1";
  }

  /** A range read is split at the bounds, and the store accepts no longer ones. */
  @Override
  public int maxBoundBytes() {
    return KeyValueService.KEY_BYTES_MAX + 1;
  }

  @Override
  public @Nullable KeyRange keysOf(byte[] command) {
    KeyValueCommand parsed = KeyValueCommand.parse(command);
    return parsed == null ? null : parsed.keys();
  }

  @Override
  public List<Need> needs(byte[] command, CallKind kind) {
    return AccessControlled.of(store, command, kind);
  }

  private long endRank(KeyRange range) {
    byte[] to = range.to();
    return to == null ? store.size() : store.rank(to);
  }

  @Override
  public Export exportRange(KeyRange range, int maxBytes) {
    ByteWriter out = new ByteWriter().i64(store.lastVersion()).i32(0);
    int[] count = {0};
    KeyRange[] covered = {range};
    scan(
        range,
        entry -> {
          int size = entry.key().length + entry.value().length + ENTRY_OVERHEAD_BYTES;
          if (count[0] > 0 && out.size() + size > maxBytes) {
            covered[0] = KeyRange.of(range.from(), entry.key());
            return false;
          }
          out.bytes(entry.key()).bytes(entry.value()).i64(entry.version());
          count[0]++;
          return true;
        });
    out.putI32(Long.BYTES, count[0]);
    return new Export(covered[0], new Bytes(out.toByteArray()));
  }

  private void scan(KeyRange range, Predicate<KeyValueStore.Entry> visitor) {
    store.scan(range.from(), range.to(), visitor);
  }

  static KeyValueStore.Entry readEntry(ByteReader in) throws RefusedException {
    return new KeyValueStore.Entry(
        in.bytes(KeyValueService.KEY_BYTES_MAX),
        in.bytes(KeyValueService.VALUE_BYTES_MAX),
        in.i64());
  }

  @Override
  public void importRange(KeyRange range, byte[] data) {
    try {
      ByteReader in = new ByteReader(data);
      long lastVersion = in.i64();
      List<KeyValueStore.Entry> entries = Wire.list(in, KeyValuePartitions::readEntry);
      in.end();
      Wire.require(lastVersion < MAX_VERSION, "the version is too high");
      for (KeyValueStore.Entry entry : entries) {
        Wire.require(
            range.contains(entry.key()) && entry.version() >= 1 && entry.version() <= lastVersion,
            "an entry is outside the range or has a wrong version");
      }
      store.adopt(entries, lastVersion);
    } catch (RefusedException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  @Override
  public void removeRange(KeyRange range) {
    List<byte[]> keys = new ArrayList<>();
    byte[] from = range.from();
    do {
      keys.clear();
      store.scan(from, range.to(), entry -> keys.add(entry.key()) && keys.size() < REMOVED_AT_ONCE);
      keys.forEach(store::discard);
      from = keys.isEmpty() ? from : keys.get(keys.size() - 1);
    } while (keys.size() == REMOVED_AT_ONCE);
  }

  @Override
  public long bytesIn(KeyRange range) {
    if (store.isOnDisk()) {
      return scannedBytes(range);
    }
    long first = store.rank(range.from());
    long count = endRank(range) - first;
    if (count == store.size()) {
      return store.stateBytes();
    }
    long samples = Math.min(count, SIZE_SAMPLES);
    long bytes = 0;
    for (long i = 0; i < samples; i++) {
      KeyValueStore.Entry entry = store.entryAt(first + i * count / samples);
      bytes += KeyValueService.cost(entry.key(), entry.value());
    }
    return samples == 0
        ? 0
        : Math.min(store.stateBytes(), Math.round((double) bytes * count / samples));
  }

  /** A range that is too large to be read in one go counts as large as the whole state. */
  private long scannedBytes(KeyRange range) {
    long[] bytes = {0};
    scan(
        range,
        entry -> {
          bytes[0] += KeyValueService.cost(entry.key(), entry.value());
          return bytes[0] <= MAX_SCANNED_BYTES;
        });
    return bytes[0] <= MAX_SCANNED_BYTES ? bytes[0] : store.stateBytes();
  }

  @Override
  public long freeBytes() {
    return store.quotaBytes().orElse(Long.MAX_VALUE) - store.stateBytes();
  }

  @Override
  public void setReservedBytes(long bytes) {
    store.setReservedBytes(bytes);
  }

  @Override
  public void raiseNumbers(long floor) {
    store.adopt(List.of(), floor);
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    return store.executeOrdered(command, context);
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return store.executeUnordered(command, context);
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    store.restore(in);
  }

  @Override
  public void setApprovals(Approvals approvals) {
    store.setApprovals(approvals);
  }

  @Override
  public boolean mayUseReserve(byte[] command) {
    return store.mayUseReserve(command);
  }

  @Override
  public Executable inner() {
    return store;
  }
}
