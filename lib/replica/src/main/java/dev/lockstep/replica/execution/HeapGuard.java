package dev.lockstep.replica.execution;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Pauses a replica's other threads while a read is filling the heap. Java throws {@link
 * OutOfMemoryError} at whichever thread allocates next, and only the read can fail without harm. On
 * a thread of its own.
 */
@NullMarked
public final class HeapGuard {
  public static final long LOOK_MILLIS = 20;

  /** A read is dangerous once the heap has grown under it by this part of what is still free. */
  private static final int DANGEROUS_PART = 4;

  /** A pause ends after so many waits without a new peak, because the read may be stuck. */
  private static final int CALM_WAITS = 200;

  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final Supplier<@Nullable Object> runningRead;
  private final List<Executor> others;
  private final LongSupplier usedBytes;
  private final LongSupplier keptBytes;
  private final long heapBytes;
  private final Runnable standStill = this::standStill;
  private volatile boolean isPaused;
  private @Nullable Object seen;
  private long usedBefore;
  private long keptBefore;

  /** Only a new peak is a reason for another pause during the same read. */
  private boolean wasPaused;

  /**
   * @param runningRead gives another object for each read, and null between reads
   * @param keptBytes what of the used bytes has outlasted collections, and so is not mere garbage
   */
  public HeapGuard(
      Supplier<@Nullable Object> runningRead,
      List<Executor> others,
      LongSupplier usedBytes,
      LongSupplier keptBytes,
      long heapBytes) {
    this.runningRead = runningRead;
    this.others = others;
    this.usedBytes = usedBytes;
    this.keptBytes = keptBytes;
    this.heapBytes = heapBytes;
  }

  /** Due every {@link #LOOK_MILLIS}. It returns when the pause is over. */
  public void look() {
    Object read = runningRead.get();
    long used = usedBytes.getAsLong();
    long kept = read == null ? 0 : keptBytes.getAsLong();
    keptBefore = read != seen ? kept : Math.min(keptBefore, kept);
    if (read == null || read != seen) {
      seen = read;
      usedBefore = used;
      wasPaused = false;
    } else if (isDangerous(used, usedBefore) && isDangerous(kept, keptBefore)) {
      usedBefore = pauseDuring(read, used);
      wasPaused = true;
    } else if (!wasPaused) {
      usedBefore = Math.min(usedBefore, used); // garbage was collected
    }
  }

  private boolean isDangerous(long now, long before) {
    return now - before > (heapBytes - now) / DANGEROUS_PART;
  }

  /** Returns the most that was in use. Its waiting allocates nothing. */
  private long pauseDuring(Object read, long used) {
    long peak = used;
    isPaused = true;
    try {
      others.forEach(thread -> thread.execute(standStill));
      for (int calm = 0; calm < CALM_WAITS && runningRead.get() == read; ) {
        LockSupport.parkNanos(WAIT_NANOS);
        long now = usedBytes.getAsLong();
        calm = now > peak ? 0 : calm + 1;
        peak = Math.max(peak, now);
      }
    } finally {
      isPaused = false;
    }
    return peak;
  }

  private void standStill() {
    while (isPaused) {
      LockSupport.parkNanos(WAIT_NANOS);
    }
  }
}
