package dev.lockstep.apps.etcd.store;

import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Versions in three trees on the heap. A snapshot lists all versions. */
@NullMarked
final class HeapVersions implements Versions {
  // Snapshots read only this tree. The other two are indexes.
  private CowTree<Version, Version> versions = new CowTree<>(Version.BY_KEY, new Object());
  private final CowTree<byte[], Version> live = new CowTree<>(KeyRange.ORDER, this);
  private final CowTree<Version, Version> events = new CowTree<>(Version.BY_POSITION, this);

  @Override
  public void add(Version version) {
    versions.put(version, version);
  }

  @Override
  public void remove(Version version) {
    versions.remove(version);
  }

  @Override
  public void scan(Version from, KeyRange range, Predicate<Version> visitor) {
    versions.scanFrom(
        from, (same, version) -> range.endsAfter(version.key) && visitor.test(version));
  }

  @Override
  public byte @Nullable [] lastKey(KeyRange range) {
    long rank = range.to == null ? versions.size() : versions.rank(Version.newest(range.to));
    return rank <= versions.rank(Version.newest(range.from))
        ? null
        : versions.entryAt(rank - 1).getKey().key;
  }

  @Override
  public @Nullable Version live(byte[] key) {
    return live.get(key);
  }

  @Override
  public void setLive(Version version) {
    live.put(version.key, version);
  }

  @Override
  public void removeLive(byte[] key) {
    live.remove(key);
  }

  @Override
  public long liveKeys() {
    return live.size();
  }

  @Override
  public long countLive(KeyRange range) {
    return Math.max(
        0, (range.to == null ? live.size() : live.rank(range.to)) - live.rank(range.from));
  }

  @Override
  public void scanLive(KeyRange range, Predicate<Version> visitor) {
    live.scanFrom(range.from, (key, version) -> range.endsAfter(key) && visitor.test(version));
  }

  @Override
  public byte @Nullable [] lastLiveKey(KeyRange range) {
    long rank = range.to == null ? live.size() : live.rank(range.to);
    return rank <= live.rank(range.from) ? null : live.entryAt(rank - 1).getKey();
  }

  @Override
  public void forEachLeased(Consumer<Version> action) {
    live.scan((key, version) -> {
      if (version.lease != 0) {
        action.accept(version);
      }
      return true;
    });
  }

  @Override
  public void addEvent(Version version) {
    events.put(version, version);
  }

  @Override
  public void removeEvent(Version version) {
    events.remove(version);
  }

  @Override
  public void scanEvents(long revision, int index, Predicate<Version> visitor) {
    events.scanFrom(
        Version.tombstone(Version.NOTHING, revision, index),
        (same, version) -> visitor.test(version));
  }

  @Override
  public Versions emptied() {
    return new HeapVersions();
  }

  @Override
  public StorePart snapshot() {
    CowTree<Version, Version> frozen = versions;
    versions = versions.in(new Object());
    // Events are removed oldest first, so one position says which versions are events.
    Version oldest =
        events.size() == 0 ? Version.newest(Version.NOTHING) : events.entryAt(0).getKey();
    return out -> {
      out.i64(frozen.size());
      out.i64(oldest.mod);
      out.i64(oldest.index);
      frozen.scan((same, version) -> {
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

  @Override
  public long read(SnapshotInput in, long revision) throws IOException {
    long size = in.count();
    long bytes = 0;
    Version oldest = Version.tombstone(Version.NOTHING, in.count(), (int) in.count());
    Version last = Version.newest(Version.NOTHING);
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
      if (key.length == 0 || version.mod > revision || Version.BY_KEY.compare(last, version) >= 0) {
        throw in.refuse("its versions are out of order");
      }
      add(version);
      bytes += version.bytes();
      if (isNewest && !version.isTombstone()) {
        setLive(version);
      }
      if (Version.BY_POSITION.compare(version, oldest) >= 0) {
        addEvent(version);
      }
      last = version;
    }
    return bytes;
  }
}
