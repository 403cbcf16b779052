package dev.lockstep.simulator.machine;

import org.jspecify.annotations.NullMarked;

/** The interface of {@link TypedSums}. */
@NullMarked
public interface Sums {
  /** Adds to one of a few sums that expire, and returns it. Some amounts are refused. */
  long add(int amount);
}
