package dev.lockstep.replica.repair;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds what a start has to execute again. The schedule counts instances and bytes, which say
 * nothing about the time that a service takes for them.
 */
@NullMarked
final class WorkCheckpoints {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long MOST_WORK = 10 * SECOND;

  /** Replicas do the same work, so their limits differ by steps, or all would pause together. */
  private static final int STEPS = 4;

  /** The work between two is at least this many times as long as a checkpoint takes. */
  private static final int WORK_PER_CHECKPOINT = 4;

  /** The component that takes the checkpoints. */
  interface Core {
    boolean isTaking() throws IOException;

    /** Asks for one, unless this replica should take none now. Returns whether it has asked. */
    boolean ask() throws IOException;

    /** The one that it has asked for is done with. */
    void onTaken() throws IOException;
  }

  private final long limit;
  private final Core core;
  private final LongSupplier work;
  private final LongSupplier clock;
  private boolean isAwaited;
  private long askedAt;
  private long lastDuration;

  /** The work is the service's time since its last snapshot, in nanoseconds like the clock. */
  WorkCheckpoints(int self, Core core, LongSupplier work, LongSupplier clock) {
    limit = MOST_WORK - self % STEPS * SECOND;
    this.core = core;
    this.work = work;
    this.clock = clock;
  }

  synchronized void look() throws IOException {
    if (isAwaited) {
      follow();
    } else if (work.getAsLong() >= Math.max(limit, WORK_PER_CHECKPOINT * lastDuration)) {
      askedAt = clock.getAsLong();
      isAwaited = core.ask();
    }
  }

  /** Asks for one if it takes less time than it saves at the next start. */
  synchronized void onStopping() throws IOException {
    if (!isAwaited && work.getAsLong() >= Math.max(SECOND, lastDuration)) {
      askedAt = clock.getAsLong();
      isAwaited = core.ask();
    }
  }

  /** Returns whether one is still being taken. */
  synchronized boolean follow() throws IOException {
    if (isAwaited && !core.isTaking()) {
      isAwaited = false;
      lastDuration = clock.getAsLong() - askedAt;
      core.onTaken();
    }
    return isAwaited;
  }
}
