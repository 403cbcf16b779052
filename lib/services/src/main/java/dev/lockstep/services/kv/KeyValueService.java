package dev.lockstep.services.kv;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.DiscardedNumbers;
import dev.lockstep.api.Need;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.QuotaService;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.command.SnapshotOutput;
import dev.lockstep.services.command.Status;
import dev.lockstep.services.kv.Entries.Stored;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A sorted map from byte strings to byte strings. Keys are ordered byte by byte, unsigned. Each
 * write gives its entry a version: 1 more than that of the write before it, to whichever key. After
 * a restore it jumps ahead. Called by {@link KeyValueStore}.
 */
public final class KeyValueService extends QuotaService {
  /** The longest key. */
  public static final int KEY_BYTES_MAX = 8 << 10;

  /** The longest value. An entry always fits a reply. */
  public static final int VALUE_BYTES_MAX = 1 << 19;

  /** What commands and replies begin with: this service, version 1. */
  static final int FORMAT = 0x21;

  private static final String NAME = "kv";
  private static final int ENTRY_OVERHEAD_BYTES = 16;
  private static final KeyValueOperation[] OPERATIONS = KeyValueOperation.values();
  private static final Expectation.Kind[] KINDS = Expectation.Kind.values();

  /** What an entry counts towards the quota beside its key and value. Must never change. */
  private static final int ENTRY_HEAP_BYTES = 96;

  /** Ends with the versions that restores have skipped. Written only if there are any. */
  private static final int SNAPSHOT_WITH_GAPS = 3;

  private static final long COUNTED_BYTES_MAX = 256L << 20;

  private final Entries entries;
  private long lastVersion;
  private DiscardedNumbers skipped = DiscardedNumbers.NONE;

  /** A service that keeps its entries on the heap. */
  public KeyValueService() {
    this(new HeapEntries());
  }

  /**
   * A service that keeps its entries in the host's store if that is on disk, and else on the heap.
   */
  public KeyValueService(ServiceHost host) {
    this(host.isStoreOnDisk() ? new StoreEntries(host.store()) : new HeapEntries());
  }

  private KeyValueService(Entries entries) {
    super(FORMAT, NAME);
    this.entries = entries;
  }

  /** Whether the entries are on disk, where {@link #rank} and {@link #entryAt} must scan them. */
  public boolean isOnDisk() {
    return entries instanceof StoreEntries;
  }

  @Override
  protected void execute(int operation, ByteReader command, boolean ordered, ByteWriter reply)
      throws RefusedException {
    if (operation >= OPERATIONS.length) {
      executeOther(operation, command, ordered, reply);
      return;
    }
    switch (OPERATIONS[operation]) {
      case GET -> get(command, reply);
      case PUT -> {
        mustBeOrdered(ordered);
        put(command, reply);
      }
      case DELETE -> {
        mustBeOrdered(ordered);
        delete(command, reply);
      }
      case COMPARE_AND_SET -> {
        mustBeOrdered(ordered);
        compareAndSet(command, reply);
      }
      case RANGE -> range(command, reply);
      case COUNT -> count(command, reply);
    }
  }

  @Override
  protected boolean mayUseReserve(int operation, ByteReader fields) throws RefusedException {
    if (operation >= OPERATIONS.length) {
      return super.mayUseReserve(operation, fields);
    }
    return switch (OPERATIONS[operation]) {
      case GET, DELETE, RANGE, COUNT -> true;
      case PUT -> false;
      case COMPARE_AND_SET -> isCompareAndDelete(fields);
    };
  }

  @Override
  protected List<Need> needs(int operation, ByteReader fields, CallKind kind)
      throws RefusedException {
    if (operation >= OPERATIONS.length) {
      return kind.defaultNeeds();
    }
    return switch (OPERATIONS[operation]) {
      case GET -> List.of(Need.key(Need.READ, fields.bytes(KEY_BYTES_MAX)));
      case PUT, DELETE -> List.of(Need.key(Need.WRITE, fields.bytes(KEY_BYTES_MAX)));
      case COMPARE_AND_SET -> {
        byte[] key = fields.bytes(KEY_BYTES_MAX);
        yield List.of(Need.key(Need.WRITE, key), Need.key(Need.READ, key));
      }
      case RANGE, COUNT -> {
        byte[] from = bound(fields);
        yield List.of(Need.range(Need.READ, from == null ? new byte[0] : from, bound(fields)));
      }
    };
  }

  private static boolean isCompareAndDelete(ByteReader fields) throws RefusedException {
    fields.bytes(KEY_BYTES_MAX);
    Expectation.Kind kind = fields.constant(KINDS);
    if (kind == Expectation.Kind.VALUE) {
      fields.bytes(VALUE_BYTES_MAX);
    } else if (kind == Expectation.Kind.VERSION) {
      fields.i64();
    }
    return !fields.flag();
  }

  private void get(ByteReader command, ByteWriter reply) throws RefusedException {
    byte[] key = command.bytes(KEY_BYTES_MAX);
    // Without a restore the versions are malformed, as for the releases that do not know them.
    while (command.hasMore() && nextNumber(0) > 1) {
      requireNotDiscarded(command.i64());
    }
    command.end();
    Stored stored = entries.get(key);
    reply.flag(stored != null);
    if (stored != null) {
      reply.bytes(stored.value()).i64(stored.version());
    }
  }

  private void put(ByteReader command, ByteWriter reply) throws RefusedException {
    byte[] key = command.bytes(KEY_BYTES_MAX);
    byte[] value = command.bytes(VALUE_BYTES_MAX);
    command.end();
    reply.i64(write(key, value));
  }

  /** What an entry counts towards the quota. */
  public static long cost(byte[] key, byte[] value) {
    return cost(key, value.length);
  }

  /** Nothing for the length -1, which stands for no entry. */
  private static long cost(byte[] key, int valueLength) {
    return valueLength < 0 ? 0 : ENTRY_HEAP_BYTES + key.length + valueLength;
  }

  private boolean remove(byte[] key) throws RefusedException {
    int removed = entries.remove(key);
    resize(-cost(key, removed));
    return removed >= 0;
  }

  private long write(byte[] key, byte[] value) throws RefusedException {
    resize(cost(key, value) - cost(key, entries.length(key)));
    long next = nextNumber(lastVersion);
    skipped = skipped.afterStep(lastVersion, next);
    lastVersion = next;
    entries.put(key, new Stored(value, lastVersion));
    return lastVersion;
  }

  private void delete(ByteReader command, ByteWriter reply) throws RefusedException {
    byte[] key = command.bytes(KEY_BYTES_MAX);
    command.end();
    reply.flag(remove(key));
  }

  private void compareAndSet(ByteReader command, ByteWriter reply) throws RefusedException {
    byte[] key = command.bytes(KEY_BYTES_MAX);
    int kind = command.u8();
    if (kind >= KINDS.length) {
      throw new RefusedException(Status.MALFORMED, "There is no condition " + kind + ".");
    }
    byte[] expectedValue =
        KINDS[kind] == Expectation.Kind.VALUE ? command.bytes(VALUE_BYTES_MAX) : null;
    long expectedVersion = KINDS[kind] == Expectation.Kind.VERSION ? command.i64() : 0;
    byte[] value = command.flag() ? command.bytes(VALUE_BYTES_MAX) : null;
    command.end();

    Stored stored = entries.get(key);
    boolean met =
        switch (KINDS[kind]) {
          case ABSENT -> stored == null;
          case VALUE -> stored != null && Arrays.equals(stored.value(), expectedValue);
          case VERSION -> stored != null && stored.version() == expectedVersion;
        };
    if (!met && KINDS[kind] == Expectation.Kind.VERSION) {
      requireNotDiscarded(expectedVersion);
    }
    long version = stored == null ? 0 : stored.version();
    if (met && value != null) {
      version = write(key, value);
    } else if (met) {
      remove(key);
      version = 0;
    }
    reply.flag(met).i64(version);
  }

  private void requireNotDiscarded(long version) throws RefusedException {
    OptionalLong commonEnd =
        skipped.afterStep(lastVersion, nextNumber(lastVersion)).commonEnd(version);
    if (commonEnd.isPresent()) {
      throw new RefusedException(
          Status.DISCARDED,
          "A restore has discarded version "
              + version
              + ". The common history ends at version "
              + commonEnd.getAsLong()
              + ".");
    }
  }

  /** The number of entries. This and the following methods are for services that wrap this one. */
  public long size() {
    return entries.size();
  }

  /** How many keys are less than this one. */
  public long rank(byte[] key) {
    return entries.count(null, key);
  }

  /** Visits the entries from a key on, until the visitor returns false. It must change nothing. */
  public void scan(byte[] from, Predicate<KeyValueStore.Entry> visitor) {
    scan(from, null, visitor);
  }

  /** The same up to the first key beyond the range, unless that is null. */
  public void scan(byte[] from, byte[] to, Predicate<KeyValueStore.Entry> visitor) {
    entries.scan(
        from,
        to,
        (key, stored) ->
            visitor.test(new KeyValueStore.Entry(key, stored.value(), stored.version())));
  }

  /** The entry with this many keys before it. Its arrays must not be changed. */
  public KeyValueStore.Entry entryAt(long rank) {
    Map.Entry<byte[], Stored> found = entries.entryAt(rank);
    return new KeyValueStore.Entry(
        found.getKey(), found.getValue().value(), found.getValue().version());
  }

  /** The version of the latest write. */
  public long lastVersion() {
    return lastVersion;
  }

  /**
   * Stores the entries of another store with their versions, even above the quota.
   *
   * @param theirLastVersion at least the version of each entry; later writes get higher ones
   */
  public void adopt(List<KeyValueStore.Entry> adopted, long theirLastVersion) {
    lastVersion = Math.max(lastVersion, theirLastVersion);
    skipped = DiscardedNumbers.NONE; // the other store may have given them out
    for (KeyValueStore.Entry entry : adopted) {
      discard(entry.key());
      entries.put(entry.key(), new Stored(entry.value(), entry.version()));
      restored(cost(entry.key(), entry.value()));
    }
  }

  /** Removes the entry of a key, if there is one. */
  public void discard(byte[] key) {
    restored(-cost(key, entries.remove(key)));
  }

  private static byte[] bound(ByteReader command) throws RefusedException {
    // One byte more than a key may have: the least key that follows the longest one.
    return command.flag() ? command.bytes(KEY_BYTES_MAX + 1) : null;
  }

  private void range(ByteReader command, ByteWriter reply) throws RefusedException {
    byte[] from = bound(command);
    byte[] to = bound(command);
    int most = command.i32();
    command.end();
    if (most < 1) {
      throw new RefusedException(
          Status.MALFORMED, "A range read asks for at least 1 entry, not " + most + ".");
    }
    Page page = new Page(reply, most);
    entries.scan(from, to, page);
    page.finish();
  }

  /** Collects entries into a reply, up to a number and a size. */
  private static final class Page implements CowTree.Visitor<byte[], Stored, RuntimeException> {
    private final ByteWriter reply;
    private final int most;
    private final int moreAt;
    private int count;
    private boolean more;

    Page(ByteWriter reply, int most) {
      this.reply = reply;
      this.most = most;
      moreAt = reply.size();
      reply.flag(false).i32(0);
    }

    @Override
    public boolean visit(byte[] key, Stored stored) {
      int size = key.length + stored.value().length + ENTRY_OVERHEAD_BYTES;
      if (count == most || count > 0 && reply.size() + size > REPLY_BYTES_MAX) {
        more = true;
        return false;
      }
      reply.bytes(key).bytes(stored.value()).i64(stored.version());
      count++;
      return true;
    }

    void finish() {
      reply.putFlag(moreAt, more);
      reply.putI32(moreAt + 1, count);
    }
  }

  private void count(ByteReader command, ByteWriter reply) throws RefusedException {
    byte[] from = bound(command);
    byte[] to = bound(command);
    command.end();
    boolean isWhole = (from == null || from.length == 0) && to == null;
    reply.i64(isOnDisk() && !isWhole ? countByReading(from, to) : entries.count(from, to));
  }

  /** Other commands wait meanwhile, so it gives up on a large range. */
  private long countByReading(byte[] from, byte[] to) throws RefusedException {
    long[] count = {0};
    long[] bytes = {0};
    entries.scan(
        from,
        to,
        (key, stored) -> {
          count[0]++;
          bytes[0] += cost(key, stored.value());
          return bytes[0] <= COUNTED_BYTES_MAX;
        });
    if (bytes[0] > COUNTED_BYTES_MAX) {
      throw new RefusedException(
          Status.TOO_LARGE, "A count on disk reads at most 256 MiB; count smaller ranges.");
    }
    return count[0];
  }

  @Override
  public boolean isQuick() {
    return !isOnDisk();
  }

  @Override
  public boolean allowsTentativeExecution() {
    return true;
  }

  /**
   * {@inheritDoc}
   *
   * <p>Takes constant time. i64 last version, i64 number of entries, then the entries in the order
   * of their keys: bytes key, bytes value, i64 version. Entries in a store are not listed. In a
   * snapshot of version 3, an i64 count and that many pairs of i64 follow: the versions before and
   * after each jump.
   */
  @Override
  public Snapshot snapshot() {
    Entries.Frozen frozen = entries.freeze();
    long frozenVersion = lastVersion;
    DiscardedNumbers frozenSkipped = skipped;
    boolean hasGaps = !skipped.gaps().isEmpty();
    SnapshotHeader header = hasGaps ? snapshotHeader(SNAPSHOT_WITH_GAPS) : snapshotHeader();
    Runnable quota = quotaReverter();
    Snapshot content =
        stream -> {
          SnapshotOutput out = header.writeTo(stream);
          out.i64(frozenVersion);
          frozen.writeTo(out);
          if (hasGaps) {
            out.i64(frozenSkipped.gaps().size());
            for (DiscardedNumbers.Gap gap : frozenSkipped.gaps()) {
              out.i64(gap.kept());
              out.i64(gap.next());
            }
          }
          out.flush();
        };
    return content.revertedBy(() -> {
      frozen.revert();
      lastVersion = frozenVersion;
      skipped = frozenSkipped;
      quota.run();
    });
  }

  @Override
  public void restore(InputStream stream) throws IOException {
    SnapshotInput in = beginRestore(stream, SNAPSHOT_WITH_GAPS);
    entries.beginRestore();
    if (entries instanceof StoreEntries kept) {
      restored(kept.cost(ENTRY_HEAP_BYTES));
    }
    lastVersion = in.count();
    long count = in.count();
    byte[] before = null;
    for (long i = 0; i < count; i++) {
      byte[] key = in.bytes(KEY_BYTES_MAX);
      if (before != null && Arrays.compareUnsigned(before, key) >= 0) {
        throw in.refuse("its keys are not in ascending order");
      }
      byte[] value = in.bytes(VALUE_BYTES_MAX);
      long version = in.i64();
      if (version < 1 || version > lastVersion) {
        throw in.refuse("it has a version " + version + ", but the last one is " + lastVersion);
      }
      entries.put(key, new Stored(value, version));
      restored(cost(key, value));
      before = key;
    }
    List<DiscardedNumbers.Gap> gaps = new ArrayList<>();
    for (long left = in.version() == SNAPSHOT_WITH_GAPS ? in.count() : 0; left > 0; left--) {
      gaps.add(new DiscardedNumbers.Gap(in.count(), in.count()));
    }
    skipped = new DiscardedNumbers(gaps);
    in.end();
  }
}
