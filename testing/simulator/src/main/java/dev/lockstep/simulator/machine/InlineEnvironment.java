package dev.lockstep.simulator.machine;

import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * For a tool that works on files within one event, such as a backup. Its tasks run as soon as they
 * are added, and no time passes, so none that is scheduled ever runs.
 */
@NullMarked
public final class InlineEnvironment implements Environment, TaskQueue {
  private final World world;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private boolean isWorking;

  public InlineEnvironment(World world) {
    this.world = world;
  }

  @Override
  public long nanoTime() {
    return world.now() * 1_000 + 1;
  }

  @Override
  public long wallMicros() {
    return Machine.EPOCH + world.now();
  }

  @Override
  public long randomLong() {
    return world.storage().nextLong();
  }

  @Override
  public TaskQueue queue(String name) {
    return this;
  }

  @Override
  public boolean await(CompletableFuture<?> event, long nanos) {
    return event.isDone();
  }

  @Override
  public CompletableFuture<Void> end() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!isWorking) {
      isWorking = true;
      try {
        while (!tasks.isEmpty()) {
          tasks.remove().run();
        }
      } finally {
        isWorking = false;
      }
    }
  }

  @Override
  public void schedule(Runnable task, long nanos) {
    // The tool ends before that.
  }
}
