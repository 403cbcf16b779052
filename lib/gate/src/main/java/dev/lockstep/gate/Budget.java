package dev.lockstep.gate;

import org.jspecify.annotations.NullMarked;

/** Bounds an analysis by its work, and not by time, so that all machines come to one verdict. */
@NullMarked
final class Budget {
  /** The analysis ends here, with what it has found. */
  static final class Spent extends RuntimeException {
    Spent() {
      super("its size", null, false, false);
    }
  }

  private static final long FINE_STEPS = 5_000_000;

  /** A service that needs more is refused, so the last attempt gets more than the first. */
  private static final long COARSE_STEPS = 25_000_000;

  private long left;

  Budget(boolean isCoarse) {
    left = isCoarse ? COARSE_STEPS : FINE_STEPS;
  }

  /** An instruction, or an object that it looks at, is one step. */
  void spend(int steps) {
    left -= steps;
    if (left < 0) {
      throw new Spent();
    }
  }

  boolean isSpent() {
    return left < 0;
  }

  /** What has been found can always be collected. */
  void lift() {
    left = Long.MAX_VALUE;
  }
}
