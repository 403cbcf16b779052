package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a {@link WriteTransaction} is begun anew after a failure, without telling the
 * application.
 */
@NullMarked
final class Retries {
  private static final int BEGUN_AGAIN_MAX = 5;

  /** The same before it has written anything: then it only queues for a row that many want. */
  private static final int QUEUED_MAX = 50;

  private static final SqlFailure NOTICEABLE =
      new SqlFailure(
          "40001",
          0,
          "the transaction had to be repeated, and a statement gave another result; run it again");

  private int timesBegunAgain;
  private int timesQueued;

  /** Counts an attempt, if one is to be made. */
  boolean allow(SqlFailure why, Claims claims) {
    return (why.isConflict() || why.isEndedByGroup())
        && (claims.haveWritten()
            ? ++timesBegunAgain <= BEGUN_AGAIN_MAX
            : ++timesQueued <= QUEUED_MAX);
  }

  /** Why a step that was repeated has another result than before. */
  static SqlFailure unrepeatable(StepResult result) {
    SqlFailure failure = result.failureOrNull();
    return failure != null && failure.sqlState().equals("40001") ? failure : NOTICEABLE;
  }
}
