package dev.lockstep.client;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the JVM alive while a proxy has callbacks to run. The proxy's own thread is a daemon, so
 * without this a program whose main method returns would lose its asynchronous calls.
 */
@NullMarked
final class KeepAlive {
  private static final long PERIOD_MILLIS = 100;

  private final EventExecutor loop;
  private final BooleanSupplier busy;
  private final AtomicBoolean running = new AtomicBoolean();

  /**
   * @param busy asked on the loop, and so never during a callback
   */
  KeepAlive(EventExecutor loop, BooleanSupplier busy) {
    this.loop = loop;
    this.busy = busy;
  }

  /** The proxy has become busy. Any thread. */
  void hold() {
    if (!running.get() && running.compareAndSet(false, true)) {
      Thread thread = new Thread(this::run, "lockstep-client-keep-alive");
      thread.setDaemon(false);
      thread.start();
    }
  }

  private void run() {
    try {
      Future<Boolean> goesOn = loop.newSucceededFuture(true);
      while (!loop.terminationFuture().await(PERIOD_MILLIS)) {
        if (goesOn.isDone()) {
          if (!Boolean.TRUE.equals(goesOn.getNow())) {
            return;
          }
          goesOn = loop.submit(this::goesOn);
        }
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      running.set(false);
    }
  }

  /** In this order, a concurrent {@link #hold} is either seen here or starts another thread. */
  private boolean goesOn() {
    running.set(false);
    return busy.getAsBoolean() && running.compareAndSet(false, true);
  }
}
