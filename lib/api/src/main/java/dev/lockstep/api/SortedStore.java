package dev.lockstep.api;

import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map from byte strings to byte strings, sorted byte by byte, unsigned. The replica
 * checkpoints, transfers and restores it, so a service writes no snapshot code for what it keeps
 * here. It is on the heap or on disk, as the group was made, and behaves the same in both places.
 *
 * <p>Use it on the executing thread only, and write only in ordered commands. Arrays are copied on
 * the way in and out. If the disk fails, a method throws an {@link InternalError} and the replica
 * stops.
 *
 * @see ServiceHost#store
 * @see StoredService
 */
@NullMarked
public interface SortedStore {
  /** The longest key. */
  int MAX_KEY_BYTES = 16 << 10;

  /** The longest value. */
  int MAX_VALUE_BYTES = 8 << 20;

  /** The value of a key, or null. */
  byte @Nullable [] get(byte[] key);

  /**
   * The length of a key's value, or -1 if it has none. A store on disk need not read a large value
   * for this.
   */
  int length(byte[] key);

  /**
   * Says that these keys are about to be read. A store on disk then fetches them in parallel, in
   * place of those of the previous call. It changes no result.
   */
  default void prefetch(Collection<byte[]> keys) {}

  /**
   * Sets the value of a key.
   *
   * @throws IllegalArgumentException if the key or the value is too long
   */
  void put(byte[] key, byte[] value);

  /** Removes a key, and returns whether it had a value. */
  boolean delete(byte[] key);

  /**
   * Visits a range in ascending order. The visitor may read the store, but must not change it.
   *
   * @param from the first key within the range, or null for no lower bound
   * @param to the first key beyond the range, or null for no upper bound
   */
  void scan(byte @Nullable [] from, byte @Nullable [] to, Visitor visitor);

  /** Visits the same entries as {@link #scan}, in descending order. */
  void scanBackward(byte @Nullable [] from, byte @Nullable [] to, Visitor visitor);

  /** The number of entries. Any thread. */
  long size();

  /** The length of all keys and values together. Any thread. */
  long bytes();

  /**
   * Runs an action, and undoes its writes if it throws. They stay on the heap until it returns.
   * Calls may be nested.
   */
  <T extends @Nullable Object> T atomically(Supplier<T> action);

  /** Receives the entries of a range. */
  @FunctionalInterface
  interface Visitor {
    /** Returns whether the scan is to continue. */
    boolean visit(byte[] key, byte[] value);
  }
}
