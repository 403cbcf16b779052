package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.SortedStore;
import dev.lockstep.services.command.SnapshotInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Versions in the host's store, which the replica checkpoints. A position is i64 the revision and
 * i32 the index. In the first row a zero of the key is followed by 255, two zeros end the key, and
 * the position is inverted, which gives the order of {@link Version#BY_KEY}.
 *
 * <pre>
 *   'v', key, position    i64 create, i64 count, i64 lease, the value
 *   'l', key              the position of its live version, and i64 its lease; if it was written
 *                         under version 2 of the service, also i64 create and i64 count
 *   's', key              nothing: its live version has a lease
 *   'e', position         the key of the event
 * </pre>
 */
@NullMarked
final class DiskVersions implements Versions {
  /** Even a key of only zeros then fits a key of the store. */
  static final int MAX_KEY_BYTES = 8_000;

  private static final byte VERSION = 'v';
  private static final byte LIVE = 'l';
  private static final byte LEASED = 's';
  private static final byte EVENT = 'e';
  private static final int POSITION_BYTES = Long.BYTES + Integer.BYTES;
  private static final int SHORT_LIVE_BYTES = POSITION_BYTES + Long.BYTES;
  private static final int LIVE_BYTES = SHORT_LIVE_BYTES + 2 * Long.BYTES;
  private static final int DELETED_AT_ONCE = 1024;

  private final SortedStore store;
  private long liveKeys;
  private long bytes;
  private boolean indexesHeaders;

  /** No event is below this. Only a shortcut: the index is slow to pass many deleted entries. */
  private byte[] firstEvent = {EVENT};

  DiskVersions(SortedStore store) {
    this.store = store;
  }

  private static byte[] row(byte kind, byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put(kind).put(key).array();
  }

  private static byte[] end(byte kind) {
    return new byte[] {(byte) (kind + 1)};
  }

  private static byte[] liveEnd(KeyRange range) {
    return range.to == null ? end(LIVE) : row(LIVE, range.to);
  }

  private static byte[] versionsEnd(KeyRange range) {
    return range.to == null ? end(VERSION) : versionRow(range.to, Long.MAX_VALUE, 0);
  }

  private static byte[] withoutKind(byte[] row) {
    return Arrays.copyOfRange(row, 1, row.length);
  }

  private static byte[] eventRow(long revision, int index) {
    return ByteBuffer.allocate(1 + POSITION_BYTES)
        .put(EVENT)
        .putLong(revision)
        .putInt(index)
        .array();
  }

  /** Flipping the sign first keeps the order for the negative numbers of search keys. */
  private static byte[] versionRow(byte[] key, long mod, int index) {
    ByteBuffer out = ByteBuffer.allocate(3 + 2 * key.length + POSITION_BYTES).put(VERSION);
    for (byte each : key) {
      out.put(each);
      if (each == 0) {
        out.put((byte) -1);
      }
    }
    out.putShort((short) 0).putLong(mod ^ Long.MAX_VALUE).putInt(index ^ Integer.MAX_VALUE);
    return Arrays.copyOf(out.array(), out.position());
  }

  private static byte[] keyOf(byte[] versionRow) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    int end = versionRow.length - POSITION_BYTES - Short.BYTES;
    for (int at = 1; at < end; at += versionRow[at] == 0 ? 2 : 1) {
      key.write(versionRow[at]);
    }
    return key.toByteArray();
  }

  private static Version decode(byte[] key, long mod, int index, byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    return new Version(
        key,
        Arrays.copyOfRange(stored, 3 * Long.BYTES, stored.length),
        in.getLong(),
        mod,
        index,
        in.getLong(),
        in.getLong());
  }

  private Version at(byte[] key, ByteBuffer position) {
    long mod = position.getLong();
    int index = position.getInt();
    return decode(key, mod, index, Objects.requireNonNull(store.get(versionRow(key, mod, index))));
  }

  @Override
  public void add(Version version) {
    EtcdError.TOO_LARGE.unless(version.key.length <= MAX_KEY_BYTES);
    store.put(
        versionRow(version.key, version.mod, version.index),
        ByteBuffer.allocate(3 * Long.BYTES + version.value.length)
            .putLong(version.create)
            .putLong(version.count)
            .putLong(version.lease)
            .put(version.value)
            .array());
    bytes += version.bytes();
  }

  @Override
  public void remove(Version version) {
    store.delete(versionRow(version.key, version.mod, version.index));
    bytes -= version.bytes();
  }

  @Override
  public void scan(Version from, KeyRange range, Predicate<Version> visitor) {
    store.scan(
        versionRow(from.key, from.mod, from.index),
        versionsEnd(range),
        (row, stored) -> {
          ByteBuffer in = ByteBuffer.wrap(row).position(row.length - POSITION_BYTES);
          return visitor.test(
              decode(
                  keyOf(row),
                  in.getLong() ^ Long.MAX_VALUE,
                  in.getInt() ^ Integer.MAX_VALUE,
                  stored));
        });
  }

  private byte @Nullable [] lastRow(byte[] from, byte[] to) {
    List<byte[]> found = new ArrayList<>();
    store.scanBackward(from, to, (row, stored) -> !found.add(row));
    return found.isEmpty() ? null : found.get(0);
  }

  @Override
  public byte @Nullable [] lastKey(KeyRange range) {
    byte[] row = lastRow(versionRow(range.from, Long.MAX_VALUE, 0), versionsEnd(range));
    return row == null ? null : keyOf(row);
  }

  @Override
  public @Nullable Version live(byte[] key) {
    byte[] position = store.get(row(LIVE, key));
    return position == null ? null : at(key, ByteBuffer.wrap(position));
  }

  @Override
  public @Nullable Version liveHeader(byte[] key) {
    byte[] live = store.get(row(LIVE, key));
    if (live == null) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(live);
    if (live.length == SHORT_LIVE_BYTES) {
      return at(key, in);
    }
    long mod = in.getLong();
    int index = in.getInt();
    long lease = in.getLong();
    return new Version(key, Version.NOTHING, in.getLong(), mod, index, in.getLong(), lease);
  }

  @Override
  public void indexHeaders(boolean on) {
    indexesHeaders = on;
  }

  /** In two steps, because only a key's first row names its second. */
  @Override
  public void prefetchLive(List<PutKey> keys) {
    List<byte[]> rows = new ArrayList<>(keys.stream().map(put -> row(LIVE, put.key())).toList());
    store.prefetch(rows);
    for (int i = 0; i < keys.size(); i++) {
      byte[] live = store.get(rows.get(i));
      if (live != null && (keys.get(i).readsValue() || live.length == SHORT_LIVE_BYTES)) {
        ByteBuffer position = ByteBuffer.wrap(live);
        rows.add(versionRow(keys.get(i).key(), position.getLong(), position.getInt()));
      }
    }
    store.prefetch(rows);
  }

  @Override
  public void setLive(Version version) {
    byte[] row = row(LIVE, version.key);
    byte[] before = store.get(row);
    ByteBuffer live = ByteBuffer.allocate(indexesHeaders ? LIVE_BYTES : SHORT_LIVE_BYTES);
    live.putLong(version.mod).putInt(version.index).putLong(version.lease);
    if (indexesHeaders) {
      live.putLong(version.create).putLong(version.count);
    }
    store.put(row, live.array());
    liveKeys += before == null ? 1 : 0;
    if (version.lease != 0) {
      store.put(row(LEASED, version.key), Version.NOTHING);
    } else if (hasLease(before)) {
      store.delete(row(LEASED, version.key));
    }
  }

  private static boolean hasLease(byte @Nullable [] live) {
    return live != null && ByteBuffer.wrap(live).getLong(POSITION_BYTES) != 0;
  }

  @Override
  public void removeLive(byte[] key) {
    byte[] before = store.get(row(LIVE, key));
    liveKeys -= store.delete(row(LIVE, key)) ? 1 : 0;
    if (hasLease(before)) {
      store.delete(row(LEASED, key));
    }
  }

  @Override
  public long liveKeys() {
    return liveKeys;
  }

  /** Reads the small rows of all live keys in the range. */
  @Override
  public long countLive(KeyRange range) {
    long[] count = {0};
    store.scan(
        row(LIVE, range.from),
        liveEnd(range),
        (row, position) -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  @Override
  public void scanLive(KeyRange range, Predicate<Version> visitor) {
    store.scan(
        row(LIVE, range.from),
        liveEnd(range),
        (row, position) -> visitor.test(at(withoutKind(row), ByteBuffer.wrap(position))));
  }

  @Override
  public byte @Nullable [] lastLiveKey(KeyRange range) {
    byte[] row = lastRow(row(LIVE, range.from), liveEnd(range));
    return row == null ? null : withoutKind(row);
  }

  @Override
  public void forEachLeased(Consumer<Version> action) {
    store.scan(
        new byte[] {LEASED},
        end(LEASED),
        (row, nothing) -> {
          action.accept(Objects.requireNonNull(live(withoutKind(row))));
          return true;
        });
  }

  @Override
  public void addEvent(Version version) {
    store.put(eventRow(version.mod, version.index), version.key);
  }

  @Override
  public void removeEvent(Version version) {
    store.delete(eventRow(version.mod, version.index));
  }

  @Override
  public void scanEvents(long revision, int index, Predicate<Version> visitor) {
    byte[] from = revision < 0 ? eventRow(0, 0) : eventRow(revision, Math.max(0, index));
    boolean[] isFirst = {Arrays.compareUnsigned(from, firstEvent) <= 0 || revision <= 0};
    store.scan(
        isFirst[0] ? firstEvent : from,
        end(EVENT),
        (row, key) -> {
          // Later events have later positions, also after a rollback.
          firstEvent = isFirst[0] ? row : firstEvent;
          isFirst[0] = false;
          return visitor.test(at(key, ByteBuffer.wrap(row).position(1)));
        });
  }

  @Override
  public Versions emptied() {
    List<byte[]> rows = new ArrayList<>();
    for (byte[] from = Version.NOTHING; store.size() > 0; rows.clear()) {
      store.scan(from, null, (row, stored) -> rows.add(row) && rows.size() < DELETED_AT_ONCE);
      rows.forEach(store::delete);
      from = rows.get(rows.size() - 1);
    }
    DiskVersions empty = new DiskVersions(store);
    empty.indexesHeaders = indexesHeaders;
    return empty;
  }

  @Override
  public StorePart snapshot() {
    long keys = liveKeys;
    long used = bytes;
    return out -> {
      out.i64(keys);
      out.i64(used);
    };
  }

  @Override
  public long read(SnapshotInput in, long revision) throws IOException {
    liveKeys = in.count();
    bytes = in.count();
    return bytes;
  }
}
