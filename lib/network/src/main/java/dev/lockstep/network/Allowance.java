package dev.lockstep.network;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** So many per second, after a burst. Times are in nanoseconds. Not thread-safe. */
@NullMarked
final class Allowance {
  private final long nanosEach;
  private final long burstNanos;

  /** When all that was taken will have been earned again. */
  private long evenAt;

  Allowance(int perSecond, int burst, long now) {
    nanosEach = TimeUnit.SECONDS.toNanos(1) / perSecond;
    burstNanos = burst * nanosEach;
    evenAt = now;
  }

  boolean isSpent(long now) {
    return evenAt - now > burstNanos - nanosEach;
  }

  void take(long now) {
    evenAt = now + Math.max(0, evenAt - now) + nanosEach;
  }
}
