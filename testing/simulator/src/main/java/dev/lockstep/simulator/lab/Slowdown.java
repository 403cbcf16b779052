package dev.lockstep.simulator.lab;

import org.jspecify.annotations.NullMarked;

/**
 * A site whose round trips grow when a third of a {@link Lab}'s measured time has passed.
 *
 * @param site its position in the matrix
 */
@NullMarked
public record Slowdown(int site, int roundTripMicros) {
  /** Changes nothing. */
  public static final Slowdown NONE = new Slowdown(0, 0);
}
