package dev.lockstep.replica;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes, publishes and drops checkpoints, one thing after the other. Any thread may ask. */
final class CheckpointThread {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointThread.class);
  private static final long END_SECONDS = 10;

  /** What needs the disk; a failure stops the replica. */
  interface Task {
    void run() throws IOException;
  }

  private final int self;
  private final ExecutorService executor;
  private final Consumer<String> onFatal;
  private volatile boolean ending;

  /**
   * @param onFatal stops the replica; any thread
   */
  CheckpointThread(int self, ThreadFactory threads, Consumer<String> onFatal) {
    this.self = self;
    this.onFatal = onFatal;
    executor = Executors.newSingleThreadExecutor(threads);
  }

  /**
   * @param what it is, as the beginning of a sentence that says it failed
   */
  void later(String what, Task task) {
    executor.execute(
        () -> {
          try {
            task.run();
          } catch (Throwable e) {
            LOG.error("replica {}: {} failed", self, what, e);
            onFatal.accept(what + " failed: " + e);
          }
        });
  }

  /** Whether what is not written yet need not be. */
  boolean isEnding() {
    return ending;
  }

  /** Ends it, and waits for that. */
  void end(Task last) throws InterruptedException {
    ending = true;
    later("closing", last);
    executor.shutdown();
    executor.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
  }

  /** Whether it is gone, so that nothing is written any more. */
  boolean hasEnded() {
    return executor.isTerminated();
  }
}
