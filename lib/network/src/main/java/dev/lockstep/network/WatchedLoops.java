package dev.lockstep.network;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * Event loops that tell what their tasks throw; see {@link Transports}. The loops of Netty 4.1
 * cannot be subclassed, so tasks are wrapped as they leave the queue, which timers pass too.
 */
final class WatchedLoops {
  private static final ThreadLocal<Consumer<Throwable>> WATCHER = new ThreadLocal<>();

  private static final String WAKE_UP = AbstractScheduledEventExecutor.class.getName() + "$";

  private WatchedLoops() {}

  /**
   * @param onFailure called on the loop
   */
  static EventLoopGroup create(int count, ThreadFactory threads, Consumer<Throwable> onFailure) {
    ThreadFactory watched =
        loop ->
            threads.newThread(() -> {
              WATCHER.set(onFailure);
              loop.run();
            });
    return LoopGroups.create(count, watched, () -> new Tasks(onFailure));
  }

  /** If it is an Error, tells whoever watches the loop, if anybody does. On the loop. */
  static void reportError(Throwable failure) {
    Consumer<Throwable> watcher = WATCHER.get();
    if (failure instanceof Error && watcher != null) {
      watcher.accept(failure);
    }
  }

  private static final class Tasks extends ConcurrentLinkedQueue<Runnable> {
    private final transient Consumer<Throwable> onFailure;

    Tasks(Consumer<Throwable> onFailure) {
      this.onFailure = onFailure;
    }

    @Override
    public Runnable poll() {
      Runnable task = super.poll();
      // Netty knows its wake-up task by identity. Wrapped, it would keep a loop from shutting down.
      if (task == null || task.getClass().getName().startsWith(WAKE_UP)) {
        return task;
      }
      return () -> run(task);
    }

    private void run(Runnable task) {
      try {
        task.run();
      } catch (Throwable e) {
        onFailure.accept(e);
      }
      if (task instanceof ScheduledFuture<?> timer
          && !timer.isCancelled()
          && timer.cause() != null) {
        onFailure.accept(timer.cause());
      }
    }
  }
}
