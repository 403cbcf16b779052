package dev.lockstep.apps.shards;

import dev.lockstep.api.Service;
import dev.lockstep.protocol.bytes.Bytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A service whose state is divided by keys, so that a {@link Shard} can move ranges of it to
 * another group. All methods run on the executing thread and must be deterministic. The service
 * must not keep state that belongs to no key, unless each group may have its own.
 */
@NullMarked
public interface Partitionable extends Service {
  /** Names the service and the version of its slices. Ranges move only between equal formats. */
  String format();

  /** The longest bound at which a range may be split. */
  default int maxBoundBytes() {
    return KeyRange.MAX_BOUND_BYTES;
  }

  /**
   * The keys that a command reads or writes. The group executes it only if it owns them all.
   *
   * @param command any bytes that a client may send
   * @return null if the command touches no key, for instance because it is malformed
   */
  @Nullable KeyRange keysOf(byte[] command);

  /**
   * Encodes the start of a range, without changing anything.
   *
   * @param maxBytes may be exceeded only to fit a single key, up to {@link Shard#MAX_SLICE_BYTES}
   */
  Export exportRange(KeyRange range, int maxBytes);

  /**
   * Adds what another group exported, even above a quota. The range holds no data before.
   *
   * @throws IllegalArgumentException before changing anything, if the data is malformed or has keys
   *     outside the range. Only a group with more than f faulty replicas exports such data
   */
  void importRange(KeyRange range, byte[] data);

  /** Deletes the data of a range. */
  void removeRange(KeyRange range);

  /** What a range counts towards the quota. May be an estimate, and should be quick. */
  long bytesIn(KeyRange range);

  /** The quota minus the size of the state, without regard to reservations. */
  default long freeBytes() {
    return Long.MAX_VALUE;
  }

  /**
   * Says how much of the quota commands must leave free for arriving ranges. Called after each
   * change and after each restore, so snapshots need not hold it.
   */
  default void setReservedBytes(long bytes) {}

  /**
   * A group of the store was restored. From now on, the numbers that clients keep, such as
   * versions, must exceed the floor. A slice must pass that on to its target.
   */
  default void raiseNumbers(long floor) {}

  /**
   * The data of the start of a range.
   *
   * @param range begins with the range that was asked for, and lies within it
   */
  record Export(KeyRange range, Bytes data) {}
}
