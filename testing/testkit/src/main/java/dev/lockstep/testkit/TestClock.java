package dev.lockstep.testkit;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.NullMarked;

/**
 * A clock that stands still until a test advances it, for {@link TestContexts} and {@link
 * LocalCluster.Builder#clock}. Safe for any thread.
 */
@NullMarked
public final class TestClock implements InstantSource {
  private Instant now;

  /** Starts at 2030-01-01T00:00:00Z. */
  public TestClock() {
    this(Instant.parse("2030-01-01T00:00:00Z"));
  }

  /** Starts at an instant after 1970. */
  public TestClock(Instant start) {
    if (!start.isAfter(Instant.EPOCH)) {
      throw new IllegalArgumentException("the start is " + start + " but must be after 1970");
    }
    now = start;
  }

  /**
   * Moves the clock forward. A service sees the new time with the next batch, which a deadline or a
   * read of the time also causes.
   */
  public synchronized void advance(Duration step) {
    if (step.isNegative()) {
      throw new IllegalArgumentException(
          "the step is " + step + ", but a group's time never goes back");
    }
    now = now.plus(step);
  }

  @Override
  public synchronized Instant instant() {
    return now;
  }
}
