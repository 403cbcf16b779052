package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Timers;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** The time at which the service wants its next batch (RULES 56), in microseconds. */
@NullMarked
public final class ServiceDeadline {
  private final Clock clock;
  private final LongSupplier deliveredTime;
  private long deadline = Timers.NEVER;

  public ServiceDeadline(Clock clock, LongSupplier deliveredTime) {
    this.clock = clock;
    this.deliveredTime = deliveredTime;
  }

  public void set(long micros) {
    deadline = micros;
  }

  /**
   * Never, once a delivered batch has reached it: the service names the next one when it has
   * executed that.
   */
  public long awaited() {
    return deadline > deliveredTime.getAsLong() ? deadline : Timers.NEVER;
  }

  /** The same by the monotonic clock. */
  public long dueAt() {
    long awaited = awaited();
    return awaited > Timers.NEVER / 4 ? Timers.NEVER : clock.now() + (awaited - clock.wall());
  }
}
