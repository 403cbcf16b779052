package dev.lockstep.storage;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Closes deleted segments on a separate thread. The operating system frees a deleted file at its
 * last close, which can take a second per gigabyte. On the log's thread, that would delay votes.
 */
@NullMarked
final class SegmentCloser {
  private final ExecutorService executor;
  private final Consumer<Throwable> onFailure;

  /**
   * Creates a closer. Its thread starts with the first segment.
   *
   * @param onFailure fails the log; called on the closer's thread
   */
  SegmentCloser(int replica, Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    executor =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread thread = new Thread(task, "lockstep-log-closer-" + replica);
              thread.setDaemon(true);
              return thread;
            });
  }

  /** Releases the log's hold on a segment in the background. */
  void release(Segment segment) {
    executor.execute(
        () -> {
          try {
            segment.release();
          } catch (IOException | RuntimeException e) {
            onFailure.accept(e);
          }
        });
  }

  /** Waits until all segments are released, and ends the thread. */
  void finish() throws InterruptedException {
    executor.shutdown();
    executor.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }
}
