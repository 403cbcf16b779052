package dev.lockstep.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

class CompactionRoomTest {
  @Test
  void compactionsResumeOnlyWithRoomForAllOfLevelZero(@TempDir Path folder) throws Exception {
    RocksDB.loadLibrary();
    try (Options options = new Options().setCreateIfMissing(true).setDisableAutoCompactions(true);
        FlushOptions flush = new FlushOptions();
        RocksDB database = RocksDB.open(options, folder.toString())) {
      byte[] value = new byte[100_000];
      new Random(1).nextBytes(value);
      for (int table = 0; table < 3; table++) {
        database.put(new byte[1], value);
        database.flush(flush);
      }
      List<ColumnFamilyHandle> families = List.of(database.getDefaultColumnFamily());
      AtomicLong free = new AtomicLong(CompactionRoom.RESERVE_BYTES + 200_000);
      CompactionRoom room = new CompactionRoom(free::get, 100_000);
      assertThat(room.update(database, families)).isFalse();
      free.addAndGet(200_000);
      assertThat(room.update(database, families)).isTrue();
    }
  }
}
