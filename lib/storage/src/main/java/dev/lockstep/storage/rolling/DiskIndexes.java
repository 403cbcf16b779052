package dev.lockstep.storage.rolling;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.jspecify.annotations.NullMarked;

/** Makes indexes on disk. The artifact {@code lockstep-rocksdb} has the implementation. */
@NullMarked
public interface DiskIndexes {
  /**
   * Finds the implementation on the class path.
   *
   * @throws IOException with one sentence if there is none
   */
  static DiskIndexes find() throws IOException {
    return ServiceLoader.load(DiskIndexes.class, DiskIndexes.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () -> new IOException("a store on disk needs lockstep-rocksdb on the class path"));
  }

  /** Throws an {@link IOException} with one sentence if no index can be opened on this machine. */
  void requireUsable() throws IOException;

  /**
   * The same, but it is enough if an index can be opened below this folder, which need not exist
   * yet.
   */
  default void requireUsable(Path place) throws IOException {
    requireUsable();
  }

  /**
   * Opens an empty index, with the images that the folder has.
   *
   * @param cacheBytes bounds its cache and write buffers together
   */
  Index open(Path folder, long cacheBytes) throws IOException;
}
