package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.state.GroupTime;
import org.jspecify.annotations.NullMarked;

/**
 * When the service, or the group's time itself, needs the next batch (RULES 7, 56), in
 * microseconds.
 */
@NullMarked
public final class ServiceDeadline {
  private final Clock clock;
  private final GroupTime time;
  private long deadline = Timers.NEVER;

  public ServiceDeadline(Clock clock, GroupTime time) {
    this.clock = clock;
    this.time = time;
  }

  public void set(long micros) {
    deadline = micros;
  }

  /**
   * The time that the next batch must propose. A deadline no longer counts once a delivered batch
   * has reached it: the service names the next one when it has executed that.
   */
  public long awaited() {
    return time.nextBatchAt(deadline > time.micros() ? deadline : Timers.NEVER, clock.wall());
  }

  /** The same by the monotonic clock. */
  public long dueAt() {
    long awaited = awaited();
    return awaited > Timers.NEVER / 4 ? Timers.NEVER : clock.now() + (awaited - clock.wall());
  }
}
