package dev.lockstep.simulator.plan;

import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** How often the correct clients call. All paces but the first belong to long, quiet runs. */
@NullMarked
public enum Pace {
  /** The calls are spread over the faults, and a few follow them. */
  STEADY(0),

  /** The pause after a call is less than a timeout. */
  BUSY(60),

  /** As busy, for long enough that a wait can restart more often than it may. */
  SUSTAINED(100),

  /** One or two clients call in a loop. */
  EAGER(50),

  /** The pause after a call is several timeouts. */
  SPARSE(130),

  /** A few calls, with long silences in between. */
  IDLE(110);

  private final int calmTimeouts;

  Pace(int calmTimeouts) {
    this.calmTimeouts = calmTimeouts;
  }

  /** For so many timeouts the group is watched after the network has healed. */
  int calmTimeouts() {
    return calmTimeouts;
  }

  /** A client's pause between two calls after the network has healed, unless the pace is steady. */
  public long pause(SplittableRandom random, long timeout) {
    return switch (this) {
      case EAGER -> random.nextLong(timeout / 40, timeout / 20);
      case SPARSE -> random.nextLong(4 * timeout, 10 * timeout);
      case IDLE -> timeout * (random.nextBoolean() ? random.nextLong(2, 6) : 50);
      case STEADY, BUSY, SUSTAINED -> random.nextLong(timeout / 10, timeout * 6 / 10);
    };
  }
}
