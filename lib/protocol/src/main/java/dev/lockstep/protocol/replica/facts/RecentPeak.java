package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.replica.kernel.Clock;
import org.jspecify.annotations.NullMarked;

/** The longest duration that was seen recently: it halves every few seconds. */
@NullMarked
final class RecentPeak {
  private final Clock clock;
  private final long halvedMicros;

  /** The peak as of {@link #atMicros}. */
  private long peakMicros;

  private long atMicros;

  RecentPeak(Clock clock, long halvedMicros) {
    this.clock = clock;
    this.halvedMicros = halvedMicros;
  }

  /** What is left of the peak, in microseconds: halved, and in between in a straight line. */
  long micros() {
    long age = clock.now() - atMicros;
    long halvings = age / halvedMicros;
    if (peakMicros == 0 || halvings >= Long.SIZE - 1) {
      return 0;
    }
    long left = peakMicros >> halvings;
    return left - left / 2 * (age % halvedMicros) / halvedMicros;
  }

  void clear() {
    peakMicros = 0;
  }

  void add(long micros) {
    if (micros > micros()) {
      peakMicros = micros;
      atMicros = clock.now();
    }
  }
}
