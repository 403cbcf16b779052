package dev.lockstep.storage;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Closes deleted segments on a separate thread. The operating system frees a deleted file at its
 * last close, which can take a second per gigabyte. On the log's thread, that would delay votes.
 *
 * <p>A file system that discards freed blocks keeps the device busy meanwhile. So the closer rests
 * after each segment, or a sync would wait for many of them in a row.
 */
@NullMarked
final class SegmentCloser {
  /** The rest after each segment is so many times as long as freeing it took. */
  private static final int REST_FACTOR = 3;

  /** With more segments waiting, it does not rest: they still take their room on the disk. */
  static final int MAX_RESTING_BACKLOG = 128;

  private final AtomicInteger backlog = new AtomicInteger();
  private final CompletableFuture<Void> finishing = new CompletableFuture<>();
  private final Disk disk;
  private final Environment environment;
  private final TaskQueue executor;
  private final Consumer<Throwable> onFailure;

  /**
   * Creates a closer. Its thread starts with the first segment.
   *
   * @param onFailure fails the log; called on the closer's thread
   */
  SegmentCloser(Disk disk, Environment environment, Consumer<Throwable> onFailure) {
    this.disk = disk;
    this.onFailure = onFailure;
    this.environment = environment;
    executor = environment.queue("log-closer");
  }

  /** Takes a full segment out of the page cache in the background. */
  void evict(Segment segment) {
    executor.execute(() -> disk.evict(segment.path()));
  }

  /** Releases the log's hold on a segment in the background. */
  void release(Segment segment) {
    backlog.incrementAndGet();
    executor.execute(() -> {
      try {
        long begin = environment.nanoTime();
        segment.release();
        long rest = restNanos(environment.nanoTime() - begin, backlog.decrementAndGet());
        environment.await(finishing, rest);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (IOException | RuntimeException e) {
        onFailure.accept(e);
      }
    });
  }

  static long restNanos(long freeingNanos, int waiting) {
    return waiting > MAX_RESTING_BACKLOG ? 0 : REST_FACTOR * freeingNanos;
  }

  /** Waits until all segments are released, and ends the thread. */
  void finish() throws InterruptedException {
    finishing.complete(null);
    environment.await(executor.end(), Environment.FOREVER);
  }
}
