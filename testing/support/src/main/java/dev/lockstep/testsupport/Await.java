package dev.lockstep.testsupport;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Waits for a condition, and fails the test on a standstill. A slow machine makes a wait longer,
 * but does not fail it while there is progress.
 */
@NullMarked
public final class Await {
  private static final Duration STANDSTILL = Duration.ofSeconds(120);
  private static final long LONGEST_PAUSE_MILLIS = 50;

  private Await() {}

  /** For a condition that shows no progress before it holds. */
  public static void until(String what, Callable<Boolean> condition) {
    within(STANDSTILL, what, condition);
  }

  /** Each change in the value of {@code progress} begins the wait anew. */
  public static void until(String what, Callable<Boolean> condition, Callable<?> progress) {
    poll(what, condition, progress, STANDSTILL, System::nanoTime);
  }

  /** Waits until a count has grown by so much. */
  public static void more(String what, long more, Callable<? extends Number> count) {
    long target = call(count).longValue() + more;
    until(more + " more " + what, () -> count.call().longValue() >= target, count);
  }

  /** For a test in which a later result would be wrong, such as one that a timeout brings about. */
  public static void within(Duration limit, String what, Callable<Boolean> condition) {
    poll(what, condition, () -> "none", limit, System::nanoTime);
  }

  static void poll(
      String what,
      Callable<Boolean> condition,
      Callable<?> progress,
      Duration standstill,
      LongSupplier nanos) {
    Object last = call(progress);
    long since = nanos.getAsLong();
    for (long polls = 1; !call(condition); polls++) {
      Object now = call(progress);
      if (!Objects.equals(now, last)) {
        last = now;
        since = nanos.getAsLong();
      } else if (nanos.getAsLong() - since > standstill.toNanos()) {
        throw new AssertionError(
            "waited %d s in vain for: %s (progress: %s)"
                .formatted(standstill.toSeconds(), what, last));
      }
      try {
        Thread.sleep(Math.min(polls, LONGEST_PAUSE_MILLIS));
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted while waiting for: " + what, e);
      }
    }
  }

  private static <T> T call(Callable<T> callable) {
    try {
      return callable.call();
    } catch (Exception e) {
      throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
    }
  }
}
