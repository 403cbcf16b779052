package dev.lockstep.rocksdb;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/** The native objects that configure a database. They must outlive it. */
@NullMarked
final class RocksSettings implements AutoCloseable {
  private static final int FILTER_BITS_PER_KEY = 10;
  private static final int BLOCK_BYTES = 8 << 10;
  private static final int MAX_OPEN_FILES = 512;
  private static final int LOG_FILE_BYTES = 1 << 20;

  /**
   * Files are synced in steps of this size, so that the replica's log never waits for a whole one.
   */
  private static final int SYNC_BYTES = 1 << 20;

  /** A table is compacted if half of so many entries in a row are deletions. */
  private static final int DELETION_WINDOW = 16 << 10;

  final Cache cache;
  final DBOptions options = new DBOptions();
  final ColumnFamilyOptions family = compactingOnDeletions();
  final CompactRangeOptions compacting = new CompactRangeOptions();

  /** The segments and the replica's log are the truth, so RocksDB needs no log of its own. */
  final WriteOptions writing = new WriteOptions().setDisableWAL(true);

  private final WriteBufferManager buffers;
  private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);

  /** Write buffers, block indexes and filters are all charged to the one cache. */
  RocksSettings(long cacheBytes) {
    cache = new LRUCache(cacheBytes);
    buffers = new WriteBufferManager(cacheBytes / 2, cache);
    options
        .setWriteBufferManager(buffers)
        .setAvoidFlushDuringShutdown(true)
        .setMaxOpenFiles(MAX_OPEN_FILES)
        .setBytesPerSync(SYNC_BYTES)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(LOG_FILE_BYTES)
        .setKeepLogFileNum(2);
    family
        .setDisableAutoCompactions(true) // until CompactionRoom has measured the disk
        .setWriteBufferSize(cacheBytes / 4)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(filter)
                .setCacheIndexAndFilterBlocks(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true));
  }

  private static ColumnFamilyOptions compactingOnDeletions() {
    try (Options all = new Options();
        TablePropertiesCollectorFactory deletions =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                DELETION_WINDOW, DELETION_WINDOW / 2, 0)) {
      all.setTablePropertiesCollectorFactory(List.of(deletions));
      return new ColumnFamilyOptions(all);
    }
  }

  /** Ends a manual compaction, which would hold up the closing of the database. */
  synchronized void cancelCompaction() {
    if (compacting.isOwningHandle()) {
      compacting.setCanceled(true);
    }
  }

  @Override
  public synchronized void close() {
    compacting.close();
    options.close();
    family.close();
    writing.close();
    filter.close();
    buffers.close();
    cache.close();
  }
}
