package dev.lockstep.rocksdb;

import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Switches compactions off while the disk may have no room for one. A compaction writes before it
 * frees anything, and images keep its inputs until the next checkpoint. Writes do not wait for
 * compactions then.
 */
@NullMarked
final class CompactionRoom {
  /** What they leave free, so that the replica still takes deletions. */
  private static final long RESERVE_BYTES = 192L << 20;

  /** The most that RocksDB compacts at once, rounded up. */
  private static final long COMPACTION_BYTES = 2L << 30;

  private final LongSupplier freeBytes;

  /** The database that compacts, if any. Each one opens without. */
  private @Nullable RocksDB compacting;

  CompactionRoom(LongSupplier freeBytes) {
    this.freeBytes = freeBytes;
  }

  /** Measures the disk again. Returns whether there is room. */
  synchronized boolean update(RocksDB database, List<ColumnFamilyHandle> families)
      throws RocksDBException {
    long tables = database.getAggregatedLongProperty("rocksdb.live-sst-files-size");
    boolean fits = freeBytes.getAsLong() - RESERVE_BYTES > Math.min(COMPACTION_BYTES, tables);
    if (fits != database.equals(compacting)) {
      for (ColumnFamilyHandle family : families) {
        allow(database, family, fits);
      }
      compacting = fits ? database : null;
    }
    return fits;
  }

  private static void allow(RocksDB database, ColumnFamilyHandle family, boolean compactions)
      throws RocksDBException {
    try {
      database.setOptions(
          family,
          MutableColumnFamilyOptions.builder().setDisableAutoCompactions(!compactions).build());
    } catch (RocksDBException e) {
      // On a full disk the option is in force all the same, and its file is never read.
      if (!String.valueOf(e.getMessage()).contains("Unable to persist options")) {
        throw e;
      }
    }
  }
}
