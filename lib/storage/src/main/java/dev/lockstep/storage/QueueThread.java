package dev.lockstep.storage;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * A queue with a thread of its own, which starts with the first task. Unlike in the JDK's scheduled
 * executor, whatever a task throws ends the thread and reaches its handler.
 */
@NullMarked
final class QueueThread implements TaskQueue {
  private record Timer(long dueAt, Runnable task) {}

  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final ThreadFactory threads;

  // These belong to the thread.
  private final Queue<Timer> timers =
      new PriorityQueue<>((one, other) -> Long.signum(one.dueAt - other.dueAt));
  private boolean isOver;

  QueueThread(ThreadFactory threads) {
    this.threads = threads;
  }

  @Override
  public void execute(Runnable task) {
    if (ended.isDone()) {
      return;
    }
    tasks.add(task);
    if (!isStarted.get() && isStarted.compareAndSet(false, true)) {
      threads.newThread(this::run).start();
    }
  }

  @Override
  public void schedule(Runnable task, long nanos) {
    Timer timer = new Timer(System.nanoTime() + nanos, task);
    execute(() -> timers.add(timer));
  }

  @Override
  public CompletableFuture<Void> end() {
    if (isStarted.compareAndSet(false, true)) {
      ended.complete(null);
    }
    execute(() -> isOver = true);
    return ended;
  }

  private void run() {
    try {
      while (!isOver) {
        next().run();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("it was interrupted", e);
    } finally {
      ended.complete(null);
      tasks.clear();
    }
  }

  private Runnable next() throws InterruptedException {
    Timer timer = timers.peek();
    if (timer == null) {
      return tasks.take();
    }
    long wait = timer.dueAt - System.nanoTime();
    Runnable task = wait > 0 ? tasks.poll(wait, TimeUnit.NANOSECONDS) : null;
    return task == null ? timers.remove().task : task;
  }
}
