package dev.lockstep.apps.etcd.store;

import dev.lockstep.services.command.SnapshotInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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

  private static final int MAX_LISTED = 256;

  /** Receives the keys of a scan. */
  interface Visitor {
    /** Returns whether to go on. The version is null if the key did not exist at the revision. */
    boolean visit(byte[] key, @Nullable Version version);
  }

  /** A change, and the live version that it replaced. */
  record Change(Version now, @Nullable Version before) {}

  private final Versions versions;

  /**
   * The first pending changes that concern a lease, without their values. A deletion may make more
   * changes than the heap holds, so the rest is read from the events.
   */
  private final List<Change> leased = new ArrayList<>();

  /** The index of the last pending change that concerns a lease, if there is one. */
  private int lastLeased;

  private int pending;
  private long revision = 1;
  private long compacted = -1;

  /** Versions are freed up to this revision. It follows the compacted one. */
  private long floor = -1;

  /** The events of the floor's revision stay readable. This many of them have been swept. */
  private long swept;

  private long bytes;

  /** The deletions among them. They do not count, or a full store could never free its space. */
  private long sweptTombstoneBytes;

  Keyspace(Versions versions) {
    this.versions = versions;
  }

  /** An empty one in the same place. This one is done with. */
  Keyspace emptied() {
    return new Keyspace(versions.emptied());
  }

  boolean isOnDisk() {
    return versions instanceof DiskVersions;
  }

  void forEachLeased(Consumer<Version> action) {
    versions.forEachLeased(action);
  }

  long revision() {
    return revision;
  }

  /** The revision including the pending changes. */
  long head() {
    return pending == 0 ? revision : revision + 1;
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
    return versions.liveKeys();
  }

  int pendingChanges() {
    return pending;
  }

  @Nullable Version get(byte[] key) {
    return versions.live(key);
  }

  /** The same, perhaps without the value, which a store on disk would have to read. */
  @Nullable Version header(byte[] key) {
    return versions.liveHeader(key);
  }

  /** See {@link Versions#indexHeaders}. No snapshot records this, so each batch sets it. */
  void indexHeaders(boolean on) {
    versions.indexHeaders(on);
  }

  /** Prepares calls of {@link #get} and {@link #header}. */
  void prefetch(List<PutKey> keys) {
    versions.prefetchLive(keys);
  }

  /** The key as it was at a moment that is not below the floor. */
  @Nullable Version at(byte[] key, Moment wanted) {
    Version found = newestUpTo(key, wanted.revision(), wanted.index());
    return found == null || found.isTombstone() ? null : found;
  }

  private @Nullable Version newestUpTo(byte[] key, long mod, int index) {
    KeyRange only = new KeyRange(key, KeyRange.successor(key));
    return first(visitor -> versions.scan(Version.tombstone(key, mod, index), only, visitor));
  }

  private static @Nullable Version first(Consumer<Predicate<Version>> scan) {
    List<Version> found = new ArrayList<>(1);
    scan.accept(version -> !found.add(version));
    return found.isEmpty() ? null : found.get(0);
  }

  /**
   * The number of live keys in a range: in logarithmic time on the heap, and in linear time on
   * disk.
   */
  long count(KeyRange range) {
    return versions.countLive(range);
  }

  void scan(KeyRange range, Moment at, Visitor visitor) {
    if (isHead(at)) {
      versions.scanLive(range, version -> visitor.visit(version.key, version));
      return;
    }
    PastScan scan = new PastScan(at, visitor);
    for (byte[] from = range.from; from != null; from = scan.resume) {
      scan.resume = null;
      versions.scan(Version.newest(from), range, scan);
    }
  }

  private final class PastScan implements Predicate<Version> {
    private final Moment moment;
    private final Visitor visitor;
    private byte[] key = Version.NOTHING;
    private int skipped;
    private byte @Nullable [] resume;

    PastScan(Moment moment, Visitor visitor) {
      this.moment = moment;
      this.visitor = visitor;
    }

    @Override
    public boolean test(Version version) {
      if (Arrays.equals(version.key, key)) {
        resume = ++skipped > MAX_SKIPPED ? KeyRange.successor(key) : null;
        return resume == null;
      }
      key = version.key;
      skipped = 0;
      boolean visible = moment.includes(version) && !version.isTombstone();
      return visitor.visit(key, visible ? version : at(key, moment));
    }
  }

  void scanBackwards(KeyRange range, Moment at, Visitor visitor) {
    for (byte[] key = lastKey(range, at); key != null && visitor.visit(key, at(key, at)); ) {
      key = lastKey(new KeyRange(range.from, key), at);
    }
  }

  private byte @Nullable [] lastKey(KeyRange range, Moment at) {
    return isHead(at) ? versions.lastLiveKey(range) : versions.lastKey(range);
  }

  /** Visits the changes from a position on, until the visitor returns false. */
  void scanEvents(long fromRevision, int fromIndex, Predicate<Version> visitor) {
    versions.scanEvents(fromRevision, fromIndex, visitor);
  }

  /** {@code before} is the key's live version. */
  void put(byte[] key, @Nullable Version before, byte[] value, long lease) {
    long mod = revision + 1;
    Version now =
        before == null
            ? new Version(key, value, mod, mod, pending, 1, lease)
            : new Version(before.key, value, before.create, mod, pending, before.count + 1, lease);
    append(now, before);
    versions.setLive(now);
  }

  void delete(Version before) {
    versions.removeLive(before.key);
    append(Version.tombstone(before.key, revision + 1, pending), before);
  }

  private void append(Version now, @Nullable Version before) {
    versions.add(now);
    versions.addEvent(now);
    bytes += now.bytes();
    pending++;
    if (now.lease != 0 || (before != null && before.lease != 0)) {
      lastLeased = now.index;
      if (leased.size() < MAX_LISTED) {
        leased.add(new Change(now.shortened(0), before == null ? null : before.shortened(0)));
      }
    }
  }

  /**
   * Makes the pending changes, if there are any, the next revision. The listener gets at least
   * those that concern a lease.
   */
  void commit(Consumer<Change> listener) {
    revision = head();
    leased.forEach(listener);
    if (leased.size() == MAX_LISTED) {
      versions.scanEvents(
          revision,
          leased.get(MAX_LISTED - 1).now.index + 1,
          now -> {
            listener.accept(new Change(now, replacedBy(now)));
            return now.index < lastLeased;
          });
    }
    leased.clear();
    pending = 0;
  }

  /** Finds the pending changes among the events. */
  void rollBack() {
    while (pending > 0) {
      int index = --pending;
      Version now =
          Objects.requireNonNull(
              first(visitor -> versions.scanEvents(revision + 1, index, visitor)));
      Version before = replacedBy(now);
      forget(now);
      versions.removeEvent(now);
      if (before == null) {
        versions.removeLive(now.key);
      } else {
        versions.setLive(before);
      }
    }
    leased.clear();
  }

  /** The version that was live before a pending change. */
  private @Nullable Version replacedBy(Version now) {
    Version before = newestUpTo(now.key, now.mod, now.index - 1);
    return before == null || before.isTombstone() ? null : before;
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
    return nextToSweep() != null;
  }

  /** The swept events are the first ones of the floor's revision, and all earlier ones are gone. */
  private @Nullable Version nextToSweep() {
    Version next =
        first(visitor -> versions.scanEvents(swept == 0 ? 0 : floor, (int) swept, visitor));
    return next != null && next.mod <= floor ? next : null;
  }

  /** Frees what at most this many compacted events have made unreadable. */
  void sweep(int most) {
    for (int i = 0; i < most; i++) {
      Version event = nextToSweep();
      if (event == null) {
        return;
      }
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
        versions.removeEvent(event);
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
    versions.add(version);
    versions.setLive(version);
    bytes += version.bytes();
  }

  /** Ends an import or a restore. Earlier revisions count as compacted. */
  void startAt(long first) {
    revision = first;
    compacted = first;
    raiseFloor(first);
  }

  /** Captures the state in constant time. {@link History} saves the compacted revision. */
  StorePart snapshot() {
    long[] numbers = {revision, floor, swept};
    StorePart rest = versions.snapshot();
    return out -> {
      for (long number : numbers) {
        out.i64(number);
      }
      rest.writeTo(out);
    };
  }

  static Keyspace read(SnapshotInput in, Versions versions) throws IOException {
    Keyspace keys = new Keyspace(versions);
    keys.revision = in.count();
    keys.floor = in.i64();
    keys.compacted = keys.floor;
    long swept = in.count();
    keys.bytes = versions.read(in, keys.revision);
    while (keys.swept < swept) {
      Version event = keys.nextToSweep();
      if (event == null) {
        throw in.refuse("it has swept more events than it has");
      }
      keys.keep(event);
    }
    return keys;
  }
}
