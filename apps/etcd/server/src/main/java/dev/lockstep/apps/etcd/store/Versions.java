package dev.lockstep.apps.etcd.store;

import dev.lockstep.services.command.SnapshotInput;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a {@link Keyspace} keeps its versions, and its two indexes: the live version of each key,
 * and the versions that are events. A version is added before an index names it. Visitors return
 * whether to go on, and must change nothing.
 */
@NullMarked
interface Versions {
  void add(Version version);

  void remove(Version version);

  /**
   * Visits the versions from this one on, in the order of {@link Version#BY_KEY}, to the end of the
   * range.
   */
  void scan(Version from, KeyRange range, Predicate<Version> visitor);

  /** The greatest key of the range that has a version. */
  byte @Nullable [] lastKey(KeyRange range);

  @Nullable Version live(byte[] key);

  /** The live version, perhaps without its value. */
  default @Nullable Version liveHeader(byte[] key) {
    return live(key);
  }

  /** Sets whether {@link #setLive} stores all that {@link #liveHeader} needs. */
  default void indexHeaders(boolean on) {}

  /** Prepares calls of {@link #liveHeader}, or of {@link #live} where the value is read. */
  default void prefetchLive(List<PutKey> keys) {}

  void setLive(Version version);

  void removeLive(byte[] key);

  long liveKeys();

  long countLive(KeyRange range);

  void scanLive(KeyRange range, Predicate<Version> visitor);

  byte @Nullable [] lastLiveKey(KeyRange range);

  /** Visits the live versions that have a lease. */
  void forEachLeased(Consumer<Version> action);

  void addEvent(Version version);

  void removeEvent(Version version);

  /** Visits the events from a position on. */
  void scanEvents(long revision, int index, Predicate<Version> visitor);

  /** The same place without any version. This object is done with. */
  Versions emptied();

  /** Captures in constant time what a snapshot must hold of them. */
  StorePart snapshot();

  /** Reads that into a new object, and returns what all versions count towards the quota. */
  long read(SnapshotInput in, long revision) throws IOException;
}
