package dev.lockstep.replica.assembly;

import dev.lockstep.replica.runtime.FailStop;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a replica once, on a thread of its own. Any thread. */
@NullMarked
final class Closing {
  private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

  private final FailStop failStop;
  private final Duration patience;
  private @Nullable Thread thread;
  private volatile boolean isAbandoned;

  /** The patience applies after a failure, whose cause may be a disk that never answers. */
  Closing(FailStop failStop, Duration patience) {
    this.failStop = failStop;
    this.patience = patience;
  }

  /** Waits also if interrupted. A thread of the replica does not, because the work waits for it. */
  void run(String name, Runnable work) {
    Thread closer = begin(name, work);
    boolean hasFailed = !FailStop.CLOSED.equals(failStop.reasonOrNull());
    boolean interrupted = false;
    while (closer.isAlive() && !isAbandoned && !failStop.isOwn(Thread.currentThread())) {
      try {
        closer.join(patience.toMillis());
        if (hasFailed && closer.isAlive()) {
          isAbandoned = true;
          LOG.error("{} does not finish; the replica's folder stays in use until it does", name);
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized Thread begin(String name, Runnable work) {
    if (thread == null) {
      failStop.closed();
      thread = new Thread(work, name);
      thread.start();
    }
    return thread;
  }
}
