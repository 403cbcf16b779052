package dev.lockstep.fabric.takeover;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * The least rate of a source. Waiting for it uses up an allowance, and what it sends refills the
 * allowance: completely with {@value #BLOCKS} blocks or 10 MB of envelopes.
 */
@NullMarked
final class Pace {

  private static final int BLOCKS = 200;
  private static final double BYTES = 10e6;

  private final long fullNanos;
  private long leftNanos;

  /**
   * @param allowance how long the source may be waited for at first
   */
  Pace(Duration allowance) {
    fullNanos = allowance.toNanos();
    leftNanos = fullNanos;
  }

  /** A pace that no source falls below. */
  static Pace any() {
    return new Pace(Duration.ofDays(365));
  }

  /** How long the next block may take. */
  long leftNanos() {
    return leftNanos;
  }

  void onWaited(long nanos) {
    leftNanos -= nanos;
  }

  void onBlock(long bytes) {
    double share = Math.min(1, 1.0 / BLOCKS + bytes / BYTES);
    leftNanos = Math.min(fullNanos, leftNanos + (long) (share * fullNanos));
  }

  boolean isTooSlow() {
    return leftNanos <= 0;
  }
}
