package dev.lockstep.simulator.check;

import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Sighting;
import org.jspecify.annotations.NullMarked;

/**
 * Counts how many timeouts have passed under one leader in a calm group. The length of a timeout
 * adapts, so it is taken from the replicas; {@link LeaderChecker} checks that it falls back.
 */
@NullMarked
final class CalmClock {
  private boolean isCalm;
  private long polledAt;
  private long timeout;
  private long regency;
  private double timeouts;

  /** When the group became calm or its regency last changed, in timeouts. */
  private double restartedAt;

  /** To be told of everything. Returns whether the count has restarted. */
  boolean saw(long now, Sighting sighting) {
    boolean restarts = false;
    if (sighting instanceof Sighting.Polled seen) {
      restarts = !isCalm || !seen.isCalm();
      timeouts += restarts ? 0 : (double) (now - polledAt) / Math.max(timeout, seen.timeout());
      isCalm = seen.isCalm();
      polledAt = now;
      timeout = seen.timeout();
    } else if (sighting instanceof Sighting.Persisting seen
        && seen.record() instanceof Record.Promised promise
        && promise.regency() > regency) {
      regency = promise.regency();
      restarts = true;
    }
    restartedAt = restarts ? timeouts : restartedAt;
    return restarts;
  }

  boolean isCalm() {
    return isCalm;
  }

  /** The highest regency that a correct replica has promised. */
  long regency() {
    return regency;
  }

  /** The length of a timeout at the last poll, in microseconds. */
  long timeout() {
    return timeout;
  }

  double now() {
    return timeouts;
  }

  /** The timeouts since an earlier {@link #now}, as far as they passed under the present leader. */
  double since(double then) {
    return timeouts - Math.max(then, restartedAt);
  }
}
