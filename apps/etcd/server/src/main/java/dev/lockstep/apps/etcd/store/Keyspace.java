package dev.lockstep.apps.etcd.store;

import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * All versions of all keys. Changes belong to the next revision, and end with {@link #commit} or
 * {@link #rollBack}.
 */
@NullMarked
final class Keyspace {
  /** A scan seeks to the next key after it has skipped this many versions of one. */
  private static final int MAX_SKIPPED = 16;

  /** Receives the keys of a scan. */
  interface Visitor {
    /** Returns whether to go on. The version is null if the key did not exist at the revision. */
    boolean visit(byte[] key, @Nullable Version version);
  }

  /** A change, and the live version that it replaced. */
  record Change(Version now, @Nullable Version before) {}

  // Snapshots read only this tree. The other two are indexes.
  private CowTree<Version, Version> versions = new CowTree<>(Version.BY_KEY, new Object());
  private final CowTree<byte[], Version> live = new CowTree<>(KeyRange.ORDER, this);
  private final CowTree<Version, Version> events = new CowTree<>(Version.BY_POSITION, this);

  private final List<Change> pending = new ArrayList<>();
  private long revision = 1;
  private long compacted = -1;

  /** Versions are freed up to this revision. It follows the compacted one. */
  private long floor = -1;

  /** The events of the floor's revision stay readable. This many of them have been swept. */
  private long swept;

  private long bytes;

  /** The deletions among them. They do not count, or a full store could never free its space. */
  private long sweptTombstoneBytes;

  long revision() {
    return revision;
  }

  /** The revision including the pending changes. */
  long head() {
    return pending.isEmpty() ? revision : revision + 1;
  }

  long compacted() {
    return compacted;
  }

  long floor() {
    return floor;
  }

  boolean isHead(Moment moment) {
    return moment.revision() == head() && moment.index() == Integer.MAX_VALUE;
  }

  long bytes() {
    return bytes - sweptTombstoneBytes;
  }

  long keys() {
    return live.size();
  }

  int pendingChanges() {
    return pending.size();
  }

  @Nullable Version get(byte[] key) {
    return live.get(key);
  }

  /** The key as it was at a moment that is not below the floor. */
  @Nullable Version at(byte[] key, Moment wanted) {
    Version found = newestUpTo(key, wanted.revision(), wanted.index());
    return found == null || found.isTombstone() ? null : found;
  }

  private @Nullable Version newestUpTo(byte[] key, long mod, int index) {
    long rank = versions.rank(Version.tombstone(key, mod, index));
    Version found = rank < versions.size() ? versions.entryAt(rank).getValue() : null;
    return found != null && Arrays.equals(found.key, key) ? found : null;
  }

  /** The number of live keys in a range, in logarithmic time. */
  long count(KeyRange range) {
    return Math.max(
        0, (range.to == null ? live.size() : live.rank(range.to)) - live.rank(range.from));
  }

  void scan(KeyRange range, Moment at, Visitor visitor) {
    if (isHead(at)) {
      live.scanFrom(
          range.from, (key, version) -> range.endsAfter(key) && visitor.visit(key, version));
      return;
    }
    PastScan scan = new PastScan(range, at, visitor);
    for (byte[] from = range.from; from != null; from = scan.resume) {
      scan.resume = null;
      versions.scanFrom(newest(from), scan);
    }
  }

  private final class PastScan implements CowTree.Visitor<Version, Version, RuntimeException> {
    private final KeyRange range;
    private final Moment moment;
    private final Visitor visitor;
    private byte[] key = Version.NOTHING;
    private int skipped;
    private byte @Nullable [] resume;

    PastScan(KeyRange range, Moment moment, Visitor visitor) {
      this.range = range;
      this.moment = moment;
      this.visitor = visitor;
    }

    @Override
    public boolean visit(Version same, Version version) {
      if (Arrays.equals(version.key, key)) {
        resume = ++skipped > MAX_SKIPPED ? KeyRange.successor(key) : null;
        return resume == null;
      }
      key = version.key;
      skipped = 0;
      boolean visible = moment.includes(version) && !version.isTombstone();
      return range.endsAfter(key) && visitor.visit(key, visible ? version : at(key, moment));
    }
  }

  void scanBackwards(KeyRange range, Moment at, Visitor visitor) {
    for (byte[] key = keyBelow(range.to, at);
        key != null && range.contains(key) && visitor.visit(key, at(key, at)); ) {
      key = keyBelow(key, at);
    }
  }

  private byte @Nullable [] keyBelow(byte @Nullable [] bound, Moment at) {
    if (isHead(at)) {
      long rank = bound == null ? live.size() : live.rank(bound);
      return rank == 0 ? null : live.entryAt(rank - 1).getKey();
    }
    long rank = bound == null ? versions.size() : versions.rank(newest(bound));
    return rank == 0 ? null : versions.entryAt(rank - 1).getKey().key;
  }

  private static Version newest(byte[] key) {
    return Version.tombstone(key, Long.MAX_VALUE, 0);
  }

  /** Visits the changes from a position on, until the visitor returns false. */
  void scanEvents(long fromRevision, int fromIndex, Predicate<Version> visitor) {
    events.scanFrom(
        Version.tombstone(Version.NOTHING, fromRevision, fromIndex),
        (same, version) -> visitor.test(version));
  }

  /** {@code before} is the key's live version. */
  void put(byte[] key, @Nullable Version before, byte[] value, long lease) {
    long mod = revision + 1;
    Version now =
        before == null
            ? new Version(key, value, mod, mod, pending.size(), 1, lease)
            : new Version(
                before.key, value, before.create, mod, pending.size(), before.count + 1, lease);
    live.put(now.key, now);
    append(now, before);
  }

  void delete(Version before) {
    live.remove(before.key);
    append(Version.tombstone(before.key, revision + 1, pending.size()), before);
  }

  private void append(Version now, @Nullable Version before) {
    versions.put(now, now);
    events.put(now, now);
    bytes += now.bytes();
    pending.add(new Change(now, before));
  }

  /** Makes the pending changes, if there are any, the next revision. */
  void commit(Consumer<Change> listener) {
    revision = head();
    pending.forEach(listener);
    pending.clear();
  }

  void rollBack() {
    for (int i = pending.size() - 1; i >= 0; i--) {
      Change change = pending.get(i);
      forget(change.now());
      events.remove(change.now());
      Version before = change.before();
      if (before == null) {
        live.remove(change.now().key);
      } else {
        live.put(before.key, before);
      }
    }
    pending.clear();
  }

  private void forget(Version version) {
    versions.remove(version);
    bytes -= version.bytes();
  }

  /** Sets the mark that clients see. */
  void compact(long upTo) {
    EtcdError.COMPACTED.unless(upTo > compacted);
    EtcdError.FUTURE_REVISION.unless(upTo <= revision);
    compacted = upTo;
  }

  /** Lets {@link #sweep} free the versions that a compaction up to this revision has hidden. */
  void raiseFloor(long upTo) {
    if (upTo <= floor) {
      return;
    }
    floor = upTo;
    swept = 0;
    sweptTombstoneBytes = 0;
  }

  boolean isSweeping() {
    return swept < events.size() && events.entryAt(swept).getKey().mod <= floor;
  }

  /** Frees what at most this many compacted events have made unreadable. */
  void sweep(int most) {
    for (int i = 0; i < most && isSweeping(); i++) {
      Version event = events.entryAt(swept).getKey();
      // A key can change twice in one revision. The first version lives as long as its event.
      Version replaced =
          event.mod == floor
              ? newestUpTo(event.key, event.mod - 1, Integer.MAX_VALUE)
              : newestUpTo(event.key, event.mod, event.index - 1);
      if (replaced != null) {
        forget(replaced);
      }
      if (event.mod == floor) {
        keep(event);
      } else {
        events.remove(event);
        if (event.isTombstone()) {
          forget(event);
        }
      }
    }
  }

  private void keep(Version event) {
    swept++;
    sweptTombstoneBytes += event.isTombstone() ? event.bytes() : 0;
  }

  /** Adds a live key without an event, for an import. */
  void insert(Version version) {
    versions.put(version, version);
    live.put(version.key, version);
    bytes += version.bytes();
  }

  /** Ends an import. Earlier revisions count as compacted. */
  void startAt(long first) {
    revision = first;
    compacted = first;
    floor = first;
  }

  /** Captures the state in constant time. {@link History} saves the compacted revision. */
  StorePart snapshot() {
    CowTree<Version, Version> frozen = versions;
    versions = versions.in(new Object());
    // Events are removed oldest first, so one position says which versions are events.
    long[] numbers = {revision, floor, swept, frozen.size()};
    Version oldest = events.size() == 0 ? newest(Version.NOTHING) : events.entryAt(0).getKey();
    return out -> {
      for (long number : numbers) {
        out.i64(number);
      }
      out.i64(oldest.mod);
      out.i64(oldest.index);
      frozen.scan(
          (same, version) -> {
            out.bytes(version.key);
            out.bytes(version.value);
            out.i64(version.create);
            out.i64(version.mod);
            out.i64(version.index);
            out.i64(version.count);
            out.i64(version.lease);
            return true;
          });
    };
  }

  static Keyspace read(SnapshotInput in) throws IOException {
    Keyspace keys = new Keyspace();
    keys.revision = in.count();
    keys.floor = in.i64();
    keys.compacted = keys.floor;
    long swept = in.count();
    long size = in.count();
    Version oldest = Version.tombstone(Version.NOTHING, in.count(), (int) in.count());
    Version last = newest(Version.NOTHING);
    for (long i = 0; i < size; i++) {
      byte[] key = in.bytes(RequestChecks.MAX_REQUEST_BYTES);
      boolean isNewest = !Arrays.equals(key, last.key);
      Version version =
          new Version(
              isNewest ? key : last.key,
              in.bytes(RequestChecks.MAX_REQUEST_BYTES),
              in.count(),
              in.count(),
              (int) in.count(),
              in.count(),
              in.i64());
      if (key.length == 0
          || version.mod > keys.revision
          || Version.BY_KEY.compare(last, version) >= 0) {
        throw in.refuse("its versions are out of order");
      }
      keys.versions.put(version, version);
      keys.bytes += version.bytes();
      if (isNewest && !version.isTombstone()) {
        keys.live.put(key, version);
      }
      if (Version.BY_POSITION.compare(version, oldest) >= 0) {
        keys.events.put(version, version);
      }
      last = version;
    }
    if (swept > keys.events.size()) {
      throw in.refuse("it has swept more events than it has");
    }
    while (keys.swept < swept) {
      keys.keep(keys.events.entryAt(keys.swept).getKey());
    }
    return keys;
  }
}
