package dev.lockstep.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Runs tasks one after the other, in the order of their arrival. Any thread may add one. */
@NullMarked
public interface TaskQueue extends Executor {
  /** Adds a task after this delay. */
  void schedule(Runnable task, long nanos);

  /** Runs a task again and again, with this pause before each run. */
  default void repeat(Runnable task, long millis) {
    schedule(
        () -> {
          task.run();
          repeat(task, millis);
        },
        TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /**
   * Ends the queue after the tasks that wait in it. Later and scheduled ones never run.
   *
   * @return done when the last task has returned, or one has thrown
   */
  CompletableFuture<Void> end();
}
