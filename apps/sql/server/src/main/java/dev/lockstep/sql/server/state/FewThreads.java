package dev.lockstep.sql.server.state;

import dev.lockstep.sql.server.engine.LargeResults;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Pools that make a thread only when none is idle, and queue only when they may make no more. The
 * JDK's own with a queue make all their threads first, and then use each in turn.
 */
public final class FewThreads {
  private static final int IDLE_SECONDS = 10;

  private FewThreads() {}

  /**
   * Makes daemon threads, each with the next of these names.
   *
   * @param onError hears of whatever ends one of them
   */
  public static ThreadFactory daemons(
      Supplier<String> names, Thread.UncaughtExceptionHandler onError) {
    return task -> {
      Thread thread = new Thread(task, names.get());
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler(onError);
      return thread;
    };
  }

  /** A timer whose thread also reports what a task has thrown, which the JDK's own keeps quiet. */
  public static ScheduledExecutorService timer(ThreadFactory factory) {
    return new ScheduledThreadPoolExecutor(1, factory) {
      @Override
      protected void afterExecute(Runnable task, Throwable unused) {
        Thread thread = Thread.currentThread();
        try {
          if (task instanceof Future<?> future && future.isDone() && !future.isCancelled()) {
            future.get();
          }
        } catch (ExecutionException e) {
          thread.getUncaughtExceptionHandler().uncaughtException(thread, e.getCause());
        } catch (InterruptedException e) {
          thread.interrupt();
        }
      }
    };
  }

  public static ExecutorService upTo(int most, ThreadFactory factory) {
    ToIdle queue = new ToIdle();
    // One thread stays, for what is queued just as the others end.
    return new ThreadPoolExecutor(
        1,
        most,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        queue,
        factory,
        (task, pool) -> {
          if (pool.isShutdown()) {
            throw new RejectedExecutionException("the threads have ended");
          }
          queue.put(task);
        }) {
      @Override
      public void execute(Runnable task) {
        super.execute(() -> LargeResults.counting(task));
      }
    };
  }

  /** Takes what a pool offers only if a thread waits for it. */
  private static final class ToIdle extends LinkedTransferQueue<Runnable> {
    private static final long serialVersionUID = 1L;

    @Override
    public boolean offer(Runnable task) {
      return tryTransfer(task);
    }
  }
}
