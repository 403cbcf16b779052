package dev.lockstep.replica.checkpoints;

import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes, publishes and drops checkpoints, one thing after the other. Any thread may ask. */
public final class CheckpointThread {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointThread.class);
  private static final long END_SECONDS = 10;

  /** What needs the disk; a failure stops the replica. */
  public interface Task {
    void run() throws IOException;
  }

  private final int self;
  private final Environment environment;
  private final TaskQueue executor;
  private final Consumer<String> onFatal;
  private volatile boolean ending;
  private volatile CompletableFuture<Void> ended;

  /**
   * @param onFatal stops the replica; any thread
   */
  public CheckpointThread(int self, Environment environment, Consumer<String> onFatal) {
    this.self = self;
    this.onFatal = onFatal;
    this.environment = environment;
    executor = environment.queue("checkpoint");
  }

  /**
   * @param what it is, as the beginning of a sentence that says it failed
   */
  public void later(String what, Task task) {
    if (ended != null) {
      throw new RejectedExecutionException(what + " comes after the end");
    }
    executor.execute(() -> run(what, task));
  }

  /** On the thread itself, to look again for something. The task is dropped at the end. */
  void after(long nanos, String what, Task task) {
    executor.schedule(() -> run(what, task), nanos);
  }

  private void run(String what, Task task) {
    try {
      task.run();
    } catch (Throwable e) {
      LOG.error("replica {}: {} failed", self, what, e);
      onFatal.accept(what + " failed: " + e);
    }
  }

  Environment environment() {
    return environment;
  }

  /** Whether what is not written yet need not be. */
  boolean isEnding() {
    return ending;
  }

  /** Ends it, and waits for that. */
  public void end(Task last) throws InterruptedException {
    ending = true;
    later("closing", last);
    ended = executor.end();
    environment.await(ended, TimeUnit.SECONDS.toNanos(END_SECONDS));
  }

  /** Whether it is gone, so that nothing is written any more. */
  public boolean hasEnded() {
    return ended != null && ended.isDone();
  }
}
