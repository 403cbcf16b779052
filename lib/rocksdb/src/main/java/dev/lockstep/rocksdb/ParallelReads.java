package dev.lockstep.rocksdb;

import dev.lockstep.storage.rolling.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Reads many keys at once. A read that misses the caches mostly waits for the disk, which serves
 * several in the time of one. RocksDB's own {@code multiGet} reads its files one after the other.
 */
@NullMarked
final class ParallelReads implements AutoCloseable {
  private static final int THREADS = 8;

  /** Fewer keys are not worth waking a thread. */
  private static final int KEYS_PER_THREAD = 4;

  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          THREADS,
          task -> {
            Thread thread = new Thread(task, "lockstep-prefetch");
            thread.setDaemon(true);
            return thread;
          });

  /** No thread uses the database any more when it returns or throws. */
  List<Change> read(RocksDB database, List<byte[]> keys, long mostBytes) throws RocksDBException {
    Queue<byte[]> open = new ConcurrentLinkedQueue<>(keys);
    Queue<Change> read = new ConcurrentLinkedQueue<>();
    AtomicLong room = new AtomicLong(mostBytes);
    Runnable reading =
        () -> {
          try {
            for (byte[] key = open.poll(); key != null && room.get() > 0; key = open.poll()) {
              Change entry = new Change(key, database.get(key));
              if (room.addAndGet(-entry.bytes()) >= 0) {
                read.add(entry);
              }
            }
          } catch (RocksDBException e) {
            throw new CompletionException(e);
          }
        };
    try {
      CompletableFuture.allOf(
              Stream.generate(() -> CompletableFuture.runAsync(reading, threads))
                  .limit(Math.min(THREADS, keys.size() / KEYS_PER_THREAD))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RocksDBException failure) {
        throw failure;
      }
      // Such as a lack of memory, which must not become the result of a command.
      throw new InternalError("a read of the index failed", e.getCause());
    }
    return new ArrayList<>(read);
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
