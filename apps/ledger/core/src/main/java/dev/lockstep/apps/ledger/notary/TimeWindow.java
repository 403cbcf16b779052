package dev.lockstep.apps.ledger.notary;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The group times at which a transaction may commit: [from, until), in microseconds since 1970. */
@NullMarked
public record TimeWindow(long fromMicros, long untilMicros) {
  /** No restriction. */
  public static final TimeWindow ALWAYS = new TimeWindow(Long.MIN_VALUE, Long.MAX_VALUE);

  /** Refuses an empty window. */
  public TimeWindow {
    if (fromMicros >= untilMicros) {
      throw new IllegalArgumentException("the time window is empty: it must start before it ends");
    }
  }

  /**
   * A window; null leaves that side open.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static TimeWindow of(@Nullable Instant from, @Nullable Instant until) {
    return new TimeWindow(
        from == null ? Long.MIN_VALUE : micros(from),
        until == null ? Long.MAX_VALUE : micros(until));
  }

  /** Rounding up keeps the same whole microseconds inside, at both ends. */
  private static long micros(Instant time) {
    try {
      return Math.addExact(
          Math.multiplyExact(time.getEpochSecond(), 1_000_000), (time.getNano() + 999) / 1000);
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(time + " is too far away for a time window", e);
    }
  }

  boolean contains(long micros) {
    return micros >= fromMicros && micros < untilMicros;
  }
}
