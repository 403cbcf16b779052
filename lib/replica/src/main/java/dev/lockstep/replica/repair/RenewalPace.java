package dev.lockstep.replica.repair;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** When the next {@link Renewal} may begin. Times are in nanoseconds. */
@NullMarked
final class RenewalPace {
  private static final long MIN_REST = TimeUnit.SECONDS.toNanos(2);
  private static final long MIN_REST_IF_UNCHANGED = TimeUnit.SECONDS.toNanos(30);
  private static final long MAX_REST = TimeUnit.MINUTES.toNanos(10);
  private static final int MAX_DOUBLINGS = 10;

  /** Renewals in a row after which damage was left. */
  private int failures;

  private long beganAt;
  private long endedAt;

  /** Keeps the renewals that can wait to a tenth of the time. */
  private long rest;

  RenewalPace(long now) {
    endedAt = now - MIN_REST_IF_UNCHANGED;
  }

  void onWhole() {
    failures = 0;
  }

  void onBegun(long now, boolean isDamaged) {
    beganAt = now;
    failures = isDamaged ? Math.min(failures + 1, MAX_DOUBLINGS) : 0;
  }

  void onEnded(long now) {
    endedAt = now;
    rest = Math.min(10 * (now - beganAt), MAX_REST);
  }

  /** Damage and a full disk are urgent. */
  boolean allows(long now, boolean isUrgent) {
    return now - endedAt >= Math.max(MIN_REST << failures, isUrgent ? 0 : rest);
  }

  /** A full disk gains even without deletions, because reads and background work take space too. */
  boolean isDueIfFull(long now) {
    return now - endedAt >= Math.max(MIN_REST_IF_UNCHANGED, rest);
  }
}
