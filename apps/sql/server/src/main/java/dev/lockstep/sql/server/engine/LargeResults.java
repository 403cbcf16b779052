package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a large result unless the heap has room for the copies of all that are being made.
 * Ordered commands are never refused, because that would differ between replicas.
 */
@NullMarked
public final class LargeResults {
  /** From this size on a result is large. */
  static final int BYTES = 256 << 10;

  /** The further copies of a result on its way to a client, with the slack of growing buffers. */
  private static final int COPIES = 4;

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory() / 5 * 4;
  private static final long COLLECTION_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final ThreadLocal<Boolean> IS_TASK = ThreadLocal.withInitial(() -> false);
  private static final Map<Thread, Long> SIZES = new HashMap<>();
  private static long collectedAt = System.nanoTime() - COLLECTION_NANOS;

  private LargeResults() {}

  /** Runs a client's task. Its result counts until its end, because it makes the copies. */
  public static void counting(Runnable task) {
    IS_TASK.set(true);
    try {
      task.run();
    } finally {
      IS_TASK.remove();
      forget();
    }
  }

  private static synchronized void forget() {
    SIZES.remove(Thread.currentThread());
  }

  /** Whether this thread runs a client's task, and no ordered command. */
  static boolean isTask() {
    return IS_TASK.get();
  }

  /** This thread's result is large, and has grown to this size. */
  static synchronized void admit(long bytes) throws SQLException {
    if (!isTask()) {
      return;
    }
    SIZES.merge(Thread.currentThread(), bytes, Math::max);
    if (fits(HEAP_BYTES)) {
      return;
    }
    if (SIZES.size() == 1 || System.nanoTime() - collectedAt > COLLECTION_NANOS) {
      System.gc();
      collectedAt = System.nanoTime();
    }
    // With some slack, so that one collection does not follow the other.
    if (!fits(HEAP_BYTES / 16 * 15)) {
      forget();
      throw new SQLException("the replica has no room for this result now", "53200");
    }
  }

  private static boolean fits(long limit) {
    Runtime heap = Runtime.getRuntime();
    long results = SIZES.values().stream().mapToLong(Long::longValue).sum();
    return heap.totalMemory() - heap.freeMemory() + COPIES * results <= limit;
  }
}
