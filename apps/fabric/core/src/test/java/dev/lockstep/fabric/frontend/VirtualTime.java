package dev.lockstep.fabric.frontend;

import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Runs everything in one thread, in the order of a clock that jumps from one task to the next. */
final class VirtualTime extends AbstractExecutorService implements ScheduledExecutorService {
  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private long nowMicros;
  private long count;

  private final class Task extends CompletableFuture<Object>
      implements ScheduledFuture<Object>, Comparable<Delayed> {
    private final long atMicros;
    private final long order = count++;
    private final Runnable work;

    private Task(long atMicros, Runnable work) {
      this.atMicros = atMicros;
      this.work = work;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(atMicros - nowMicros, TimeUnit.MICROSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      Task task = (Task) other;
      return atMicros == task.atMicros
          ? Long.compare(order, task.order)
          : Long.compare(atMicros, task.atMicros);
    }
  }

  long nowMicros() {
    return nowMicros;
  }

  /** Does something later. */
  void after(long micros, Runnable work) {
    tasks.add(new Task(nowMicros + micros, work));
  }

  /** Does the next thing; false if there is none. */
  boolean step() {
    Task task = tasks.poll();
    if (task == null) {
      return false;
    }
    nowMicros = task.atMicros;
    if (!task.isCancelled()) {
      task.work.run();
    }
    return true;
  }

  @Override
  public void execute(Runnable work) {
    after(1, work);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable work, long initialDelay, long delay, TimeUnit unit) {
    Task[] first = new Task[1];
    first[0] =
        new Task(
            nowMicros + unit.toMicros(initialDelay),
            () -> repeat(work, unit.toMicros(delay), first[0]));
    tasks.add(first[0]);
    return first[0];
  }

  /** Whoever cancels the first one cancels all. */
  private void repeat(Runnable work, long micros, Task first) {
    if (!first.isCancelled()) {
      work.run();
      after(micros, () -> repeat(work, micros, first));
    }
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
    Task task = new Task(nowMicros + unit.toMicros(delay), work);
    tasks.add(task);
    return task;
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable work, long initialDelay, long period, TimeUnit unit) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void shutdown() {
    tasks.clear();
  }

  @Override
  public List<Runnable> shutdownNow() {
    tasks.clear();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return true;
  }
}
