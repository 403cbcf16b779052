package dev.lockstep.simulator.check;

import dev.lockstep.simulator.Sighting;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** The service's deadline, while it waits for a batch. */
@NullMarked
final class DeadlineWait {
  private final long clockBoundMicros;
  private long deadline;
  private long delivered;

  /** When every correct clock has passed the deadline by the clock bound. */
  private long dueAt;

  private OptionalDouble since = OptionalDouble.empty();

  DeadlineWait(long clockBoundMicros) {
    this.clockBoundMicros = clockBoundMicros;
  }

  void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Delivered seen) {
      delivered = Math.max(delivered, seen.delivery().timestampMicros());
    } else if (sighting instanceof Sighting.DeadlineSet seen && seen.micros() > deadline) {
      deadline = seen.micros();
      dueAt = now + seen.aheadMicros() + 3 * clockBoundMicros;
      since = OptionalDouble.empty();
    }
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
