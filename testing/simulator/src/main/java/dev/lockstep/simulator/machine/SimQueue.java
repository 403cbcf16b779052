package dev.lockstep.simulator.machine;

import dev.lockstep.storage.TaskQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** One thread of a process, other than its protocol loop. */
@NullMarked
final class SimQueue implements TaskQueue, EventQueue.Event {
  /** It begins no sooner than its sender has got to adding it. */
  private record Task(Runnable work, long notBefore) {}

  private final World world;
  private final SimEnvironment environment;
  private final String name;

  /** Its timers run this many times as fast. */
  private final int haste;

  private final Deque<Task> tasks = new ArrayDeque<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Whether a task is scheduled, runs or is blocked. */
  private boolean isBusy;

  private long freeAt;

  SimQueue(World world, SimEnvironment environment, String name, int haste) {
    this.world = world;
    this.environment = environment;
    this.name = name;
    this.haste = haste;
  }

  String name() {
    return name;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(new Task(task, environment.reached()));
    if (!isBusy) {
      scheduleNext();
    }
  }

  @Override
  public void schedule(Runnable task, long nanos) {
    world.schedule(
        environment.after(nanos / haste),
        () -> {
          tasks.add(new Task(task, world.now()));
          if (!isBusy && freeAt <= world.now()) {
            isBusy = true;
            happen();
          } else if (!isBusy) {
            scheduleNext();
          }
        });
  }

  @Override
  public CompletableFuture<Void> end() {
    execute(() -> ended.complete(null));
    return ended;
  }

  private void scheduleNext() {
    isBusy = !tasks.isEmpty();
    if (isBusy) {
      world.schedule(Math.max(world.now(), Math.max(freeAt, tasks.getFirst().notBefore)), this);
    }
  }

  @Override
  public void happen() {
    if (!ended.isDone() && environment.takes(this)) {
      long took = environment.run(this, tasks.removeFirst().work);
      freeAt = world.now() + took / 1_000;
      scheduleNext();
    }
  }
}
