package dev.lockstep.simulator.check;

import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Clock;
import dev.lockstep.simulator.Sighting.Delivered;
import dev.lockstep.simulator.Violation;
import java.util.Arrays;

/**
 * I11: ordered time strictly increases, unless the managers correct it, and never runs ahead of all
 * correct clocks by more than the bound. Replicas with wrong clocks do not count, they are among
 * the f. A correction sets it to what some clock has shown, and no further back.
 */
public final class TimeChecker implements Observer {
  private static final long NEVER = Long.MIN_VALUE;
  private static final long LEAP_MICROS = 60_000_000;

  private final CheckContext context;

  /** Last wall clock reading of each replica minus global time. */
  private final long[] offsets;

  private long highestClock = NEVER;
  private long instances;
  private long lowestClock = Long.MAX_VALUE;
  private int corrections;

  /** The highest offset from which a clock has leapt back since the last correction. */
  private long leftBehind = NEVER;

  private long last = NEVER;
  private long limit = NEVER;

  public TimeChecker(CheckContext context) {
    this.context = context;
    offsets = new long[Groups.REPLICAS];
    Arrays.fill(offsets, NEVER);
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Delivered seen) {
      delivered(now, seen.delivery());
    } else if (sighting instanceof Clock seen) {
      clock(now, seen.replica(), seen.wallMicros());
    }
  }

  private void clock(long now, int replica, long wallMicros) {
    lowestClock = Math.min(lowestClock, wallMicros);
    if (!context.wrongClocks().contains(replica)) {
      if (offsets[replica] != NEVER && offsets[replica] - (wallMicros - now) > LEAP_MICROS) {
        // The group's time goes on from there. Each leap may add how late a proposal can be.
        leftBehind = Math.max(leftBehind, offsets[replica] + LEAP_MICROS);
      }
      offsets[replica] = wallMicros - now;
      highestClock = Math.max(highestClock, wallMicros);
    }
  }

  private void delivered(long now, Delivery delivery) {
    if (delivery.instance() != instances + 1) {
      return;
    }
    instances++;
    long time = delivery.timestampMicros();
    boolean mayBeNoop = time == last + 1 && delivery.commands().isEmpty();
    if (delivery.view() != null && delivery.view().timeCorrections() > corrections && !mayBeNoop) {
      if (time <= last && time < lowestClock - context.clockBoundMicros() - LEAP_MICROS) {
        throw new Violation(
            "I11",
            "instance "
                + instances
                + " is corrected to time "
                + time
                + ", which no clock has shown");
      }
      // The time may go back here, and what the clocks showed earlier is no excuse any more.
      corrections = delivery.view().timeCorrections();
      highestClock = NEVER;
      limit = NEVER;
      last = NEVER;
      leftBehind = NEVER;
    } else if (leftBehind != NEVER) {
      highestClock = Math.max(highestClock, now + leftBehind);
    }
    // A leader's clock has gone on since it was last reported.
    for (long offset : offsets) {
      if (offset != NEVER) {
        highestClock = Math.max(highestClock, now + offset);
      }
    }
    // Delivery may add a microsecond to the time of the instance before (RULES 7).
    limit = limit == NEVER ? NEVER : limit + 1;
    if (highestClock != NEVER) {
      limit = Math.max(limit, highestClock + context.clockBoundMicros() + slack());
    }
    if (time <= last) {
      throw new Violation(
          "I11", "instance " + instances + " has time " + time + " after time " + last);
    }
    if (limit != NEVER && time > limit) {
      throw new Violation(
          "I11",
          "instance "
              + instances
              + " has time "
              + time
              + ", "
              + (time - highestClock)
              + " us ahead of every correct clock");
    }
    last = time;
  }

  /** In crash mode, a leader that has not heard enough others may be ten seconds further off. */
  private long slack() {
    return context.view().byzantine() || context.wrongClocks().isEmpty() ? 0 : 10_000_000;
  }
}
