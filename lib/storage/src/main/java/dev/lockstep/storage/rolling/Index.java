package dev.lockstep.storage.rolling;

import dev.lockstep.storage.Scrub;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica's local copy of the entries that its segments hold, for reads and scans. It starts
 * empty, and nothing in it needs to survive a crash. One thread writes while another one reads.
 *
 * <p>An <em>image</em> is a durable copy of the index that spares a start from reading all
 * segments. An index need not have any.
 */
@NullMarked
public interface Index extends Closeable {
  /** The value of a key, or null. The caller must not change it. */
  byte @Nullable [] get(byte[] key) throws IOException;

  /** The length of a key's value, or -1. Every write to the store asks for it. */
  default int length(byte[] key) throws IOException {
    return Change.lengthOf(get(key));
  }

  /**
   * Reads as many of these keys as it can read faster together, and stops at about so many bytes.
   * An absent key has no value.
   */
  default List<Change> getSome(List<byte[]> keys, long mostBytes) throws IOException {
    return List.of();
  }

  /** The entries from {@code from} up to but without {@code to}; null is no bound. */
  Cursor scan(byte @Nullable [] from, byte @Nullable [] to, boolean backward) throws IOException;

  /** Applies changes to distinct keys. */
  void write(Collection<Change> changes) throws IOException;

  /** Deletes a range; bounds as in {@link #scan}. */
  void deleteRange(byte[] from, byte @Nullable [] to) throws IOException;

  /** Deletes all entries, and keeps the images. */
  void clear() throws IOException;

  /**
   * Makes an image of the present entries, with a label that says which segments they came from.
   */
  default void saveImage(long instance, byte[] label) throws IOException {}

  /** The labels of the images, by instance. */
  default Map<Long, byte[]> images() throws IOException {
    return Map.of();
  }

  /**
   * Replaces all entries by those of an image. Returns false, and is empty, if that is unusable.
   */
  default boolean loadImage(long instance) throws IOException {
    clear();
    return false;
  }

  /** Deletes the images of these instances. */
  default void dropImages(LongPredicate instances) throws IOException {}

  /**
   * Reads its files once, and drops images that are damaged. Any thread.
   *
   * @throws DamagedIndexException if its entries are
   */
  default void check(Scrub scrub) throws IOException {}

  /**
   * Gives back the space of deleted entries, which may take as long as writing all others. Any
   * thread.
   */
  default void compact() throws IOException {}

  /** Adapts its background work to the free space. Any thread. */
  default void measureDisk() throws IOException {}

  /** The size of its files, without those that only images have. Any thread. */
  default long diskBytes() {
    return 0;
  }

  /** What its cache and write buffers take outside the heap. Any thread. */
  default long cacheBytes() {
    return 0;
  }

  @Override
  default void close() throws IOException {}
}
