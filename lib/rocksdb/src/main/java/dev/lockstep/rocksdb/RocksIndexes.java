package dev.lockstep.rocksdb;

import dev.lockstep.storage.rolling.DiskIndexes;
import dev.lockstep.storage.rolling.Index;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads the native library, and opens indexes. */
@NullMarked
public final class RocksIndexes implements DiskIndexes {
  /** Called by {@link java.util.ServiceLoader}. */
  public RocksIndexes() {}

  @Override
  public void requireUsable() throws IOException {
    load(null);
  }

  @Override
  public void requireUsable(Path place) throws IOException {
    try {
      requireUsable();
    } catch (IOException perhapsNoexec) {
      Path existing = place.toAbsolutePath();
      while (!Files.isDirectory(existing)) {
        existing = Objects.requireNonNull(existing.getParent());
      }
      Path trial = Files.createTempDirectory(existing, "lockstep-rocksdb-");
      try {
        load(trial.toString());
      } finally {
        IndexFolder.delete(trial);
      }
    }
  }

  @Override
  public Index open(Path folder, long cacheBytes) throws IOException {
    // Here the unpacked library has a fixed name. In the temporary folder each kill would leave
    // one.
    load(Files.createDirectories(folder).toAbsolutePath().toString());
    return new RocksIndex(folder, cacheBytes);
  }

  private static void load(@Nullable String folder) throws IOException {
    try {
      NativeLibraryLoader.getInstance().loadLibrary(folder);
      RocksDB.loadLibrary();
    } catch (IOException | RuntimeException | LinkageError e) {
      throw new IOException(
          "a store on disk needs the native library of RocksDB, which cannot be loaded on %s %s; its file system must not be mounted noexec: %s"
              .formatted(
                  System.getProperty("os.name"), System.getProperty("os.arch"), e.getMessage()),
          e);
    }
  }
}
