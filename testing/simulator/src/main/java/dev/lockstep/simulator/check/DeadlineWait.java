package dev.lockstep.simulator.check;

import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.simulator.Sighting;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** The service's deadline, while it waits for a batch. */
@NullMarked
final class DeadlineWait {
  private static final long LEAP_MICROS = 60_000_000;

  private final long clockBoundMicros;
  private long deadline;
  private long delivered;
  private long instance;
  private long firstOffset;
  private boolean hasLeapt;

  /** When every correct clock has passed the deadline by the clock bound. */
  private long dueAt;

  private OptionalDouble since = OptionalDouble.empty();

  DeadlineWait(long clockBoundMicros) {
    this.clockBoundMicros = clockBoundMicros;
  }

  void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Delivered seen) {
      delivered(now, seen.delivery());
    } else if (sighting instanceof Sighting.Clock seen) {
      long offset = seen.wallMicros() - now;
      firstOffset = firstOffset == 0 ? offset : firstOffset;
      hasLeapt |= Math.abs(offset - firstOffset) > LEAP_MICROS;
    } else if (sighting instanceof Sighting.DeadlineSet seen
        && seen.micros() > deadline
        && seen.micros() - seen.aheadMicros() <= delivered) {
      deadline = seen.micros();
      dueAt = now + seen.aheadMicros() + 3 * clockBoundMicros;
      since = OptionalDouble.empty();
    }
  }

  private void delivered(long now, Delivery delivery) {
    if (delivery.instance() <= instance) {
      return;
    }
    long time = delivery.timestampMicros();
    if (time < delivered) {
      deadline = 0; // the time was set back, and the service names its deadline anew
    } else if (hasLeapt && time == delivered + 1) {
      // How long a leap of the clocks took is unknown, so the rest counts from here.
      dueAt = Math.max(dueAt, now + deadline - time + 3 * clockBoundMicros);
      since = OptionalDouble.empty();
    }
    instance = delivery.instance();
    delivered = time;
  }

  /** When it was first seen to be due, by the calm clock; empty if it is not due. */
  OptionalDouble dueSince(long now, double calmNow) {
    if (delivered >= deadline || now < dueAt) {
      return OptionalDouble.empty();
    }
    since = OptionalDouble.of(since.orElse(calmNow));
    return since;
  }
}
