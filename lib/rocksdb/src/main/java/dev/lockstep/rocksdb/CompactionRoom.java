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
  static final long RESERVE_BYTES = 192L << 20;

  /** What RocksDB aims to compact at once at most, rounded up. Level 0 comes on top of that. */
  private static final long COMPACTION_BYTES = 2L << 30;

  private final long compactionBytes;
  private final LongSupplier freeBytes;

  /** The database that compacts, if any. Each one opens without. */
  private @Nullable RocksDB compacting;

  CompactionRoom(LongSupplier freeBytes) {
    this(freeBytes, COMPACTION_BYTES);
  }

  CompactionRoom(LongSupplier freeBytes, long compactionBytes) {
    this.compactionBytes = compactionBytes;
    this.freeBytes = freeBytes;
  }

  /** Measures the disk again. Returns whether there is room. */
  synchronized boolean update(RocksDB database, List<ColumnFamilyHandle> families)
      throws RocksDBException {
    long tables = database.getAggregatedLongProperty("rocksdb.live-sst-files-size");
    long room = freeBytes.getAsLong() - RESERVE_BYTES;
    boolean fits = room > Math.min(compactionBytes, tables);
    if (fits && room <= tables && !database.equals(compacting)) {
      // Without compactions level 0 has grown, and the first one may take all of it.
      fits = room > compactionBytes + levelZeroBytes(database, families);
    }
    if (fits != database.equals(compacting)) {
      for (ColumnFamilyHandle family : families) {
        allow(database, family, fits);
      }
      compacting = fits ? database : null;
    }
    return fits;
  }

  private static long levelZeroBytes(RocksDB database, List<ColumnFamilyHandle> families) {
    return families.stream()
        .mapToLong(family -> database.getColumnFamilyMetaData(family).levels().get(0).size())
        .sum();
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
