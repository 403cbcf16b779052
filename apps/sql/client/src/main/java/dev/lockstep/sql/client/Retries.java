package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether one transaction is begun anew after a failure, without telling the application.
 */
@NullMarked
final class Retries {
  private static final int BEGUN_AGAIN_MAX = 5;

  /** The same before it has written anything: then it only queues for a row that many want. */
  private static final int QUEUED_MAX = 50;

  /** A longer transaction that expects violations would be repeated for each of them. */
  private static final int STEPS_BEFORE_VIOLATION_MAX = 100;

  /** Each attempt at a reserved row is an ordered command, so the pauses between them grow. */
  private static final long PAUSE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  /** Violations that may be about a row which the snapshot does not show yet. */
  private static final Set<String> VIOLATIONS = Set.of("23505", "23503", "23P01");

  private static final SqlFailure NOTICEABLE =
      new SqlFailure(
          "40001",
          0,
          "the transaction had to be repeated, and a statement gave another result; run it again");

  private final boolean readCommitted;
  private int timesBegunAgain;
  private int timesQueued;
  private int violatingStep = -1;
  private long pauseNanos;

  Retries(boolean readCommitted) {
    this.readCommitted = readCommitted;
  }

  /**
   * If so, it keeps its time and seed, and tries for as long as PostgreSQL would wait for locks.
   */
  boolean readCommitted() {
    return readCommitted;
  }

  /** Counts an attempt, if one is to be made. Pauses first if a row was reserved. */
  boolean allow(SqlFailure why, Claims claims, long deadline) throws SQLException {
    if (!readCommitted) {
      return (why.isConflict() || why.isEndedByGroup())
          && (claims.haveWritten()
              ? ++timesBegunAgain <= BEGUN_AGAIN_MAX
              : ++timesQueued <= QUEUED_MAX);
    } else if (why.isReserved()) {
      LockSupport.parkNanos(Math.min(pauseNanos, deadline - System.nanoTime()));
      pauseNanos = Math.min(PAUSE_NANOS_MAX, pauseNanos + PAUSE_STEP_NANOS);
      if (System.nanoTime() - deadline >= 0) {
        throw SqlErrors.exception("57014", "the statement has waited for too long for a row");
      }
      return true;
    } else if (VIOLATIONS.contains(why.sqlState())) {
      boolean isFirst = violatingStep != claims.size();
      violatingStep = claims.size();
      return isFirst && claims.size() <= STEPS_BEFORE_VIOLATION_MAX;
    }
    return why.sqlState().equals("40001")
        && !why.equals(NOTICEABLE)
        && System.nanoTime() - deadline < 0
        && (why.isConflict() || ++timesQueued <= QUEUED_MAX);
  }

  /** Why a step that was repeated has another result than before. */
  static SqlFailure unrepeatable(StepResult result) {
    SqlFailure failure = result.failureOrNull();
    return failure != null && failure.sqlState().equals("40001") ? failure : NOTICEABLE;
  }
}
