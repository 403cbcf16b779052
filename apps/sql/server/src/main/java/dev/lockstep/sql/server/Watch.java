package dev.lockstep.sql.server;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Watches over statements that the order wants done while transactions ahead of it hold locks. When
 * it takes long, all holders lose their locks.
 */
final class Watch implements AutoCloseable {

  /** Much longer than engines wait for locks, and longer than most statements take. */
  private static final long PATIENCE_MILLIS = 2_000;

  private final Speculation speculation;
  private final Future<?> alarm;
  private boolean over;
  private boolean clearing;

  /** Begins to watch. */
  Watch(Speculation speculation, ScheduledExecutorService timer) {
    this.speculation = speculation;
    alarm = timer.schedule(this::clear, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private synchronized boolean isOver() {
    return over;
  }

  private void clear() {
    synchronized (this) {
      if (over) {
        return;
      }
      clearing = true;
    }
    try {
      speculation.stopOthers(this::isOver);
    } finally {
      speculation.resume();
      synchronized (this) {
        clearing = false;
        notifyAll();
      }
    }
  }

  /** What was watched over is done. */
  @Override
  public synchronized void close() {
    over = true;
    alarm.cancel(false);
    Monitors.await(this, () -> !clearing);
  }
}
