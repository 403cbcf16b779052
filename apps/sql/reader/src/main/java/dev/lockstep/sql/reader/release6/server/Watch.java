package dev.lockstep.sql.reader.release6.server;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches over statements that the order wants done while transactions ahead of it hold locks. An
 * engine gives up waiting for a lock after a while; but H2 waits for ever, if its holder has gone
 * back to a savepoint before. So when it takes long, all holders lose their locks.
 */
final class Watch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watch.class);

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
    } catch (RuntimeException e) {
      LOG.error("transactions ahead of the order could not be stopped", e);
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
