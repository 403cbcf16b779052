package dev.lockstep.replica.execution;

import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;

/**
 * Real threads under a clock that stands still. A test can wait until they have nothing to do, so
 * no choice depends on how busy the machine is.
 */
final class StillEnvironment implements Environment {
  private final Phaser tasks = new Phaser(1);

  /** Returns when every task has run, also those that tasks have added. */
  void awaitIdle() {
    tasks.arriveAndAwaitAdvance();
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public long wallMicros() {
    return 0;
  }

  @Override
  public long randomLong() {
    return SYSTEM.randomLong();
  }

  @Override
  public boolean await(CompletableFuture<?> event, long nanos) throws InterruptedException {
    return SYSTEM.await(event, nanos);
  }

  @Override
  public TaskQueue queue(String name) {
    TaskQueue thread = SYSTEM.queue(name);
    return new TaskQueue() {
      @Override
      public void execute(Runnable task) {
        tasks.register();
        thread.execute(() -> {
          try {
            task.run();
          } finally {
            tasks.arriveAndDeregister();
          }
        });
      }

      @Override
      public void schedule(Runnable task, long nanos) {
        throw new AssertionError("a task waits for a clock that stands still");
      }

      @Override
      public CompletableFuture<Void> end() {
        return thread.end();
      }
    };
  }
}
