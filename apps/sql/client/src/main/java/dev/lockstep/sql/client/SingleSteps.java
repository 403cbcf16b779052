package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Does queries that are transactions of their own. One thread at a time, but for {@link #cancel}
 * and {@link #abort}.
 */
@NullMarked
final class SingleSteps {
  /** Replicas that do not agree about a query for so often never will. */
  private static final int READ_ATTEMPTS_MAX = 4;

  private volatile @Nullable QuickQuery asking;
  private volatile @Nullable ReadTransaction reading;

  /** Whether a read was refused because it is more than that. */
  static boolean needsWriting(StepResult read) {
    return read instanceof StepResult.Failed failed
        && Set.of("25006", SqlFailure.NEEDS_COMMITTEE).contains(failed.failure().sqlState());
  }

  static boolean mayRead(SqlStep step) {
    return step instanceof SqlStep.Execute execute
        && FirstWord.of(execute.statement().sql()) == FirstWord.MAY_READ;
  }

  StepResult read(Route route, String schema, SqlStep step, long clockMicros, long deadline)
      throws SQLException {
    for (int attempts = 1; ; attempts++) {
      ReadTransaction alone = new ReadTransaction(route, schema, clockMicros);
      try {
        reading = alone;
        StepResult result = alone.perform(step, deadline);
        if (!isConflict(result.failureOrNull()) || attempts == READ_ATTEMPTS_MAX) {
          return result;
        }
      } catch (SQLException e) {
        if (!isConflict(SqlErrors.failure(e)) || attempts == READ_ATTEMPTS_MAX) {
          throw e;
        }
      } finally {
        reading = null;
        alone.end();
      }
    }
  }

  /** Like {@link #read}, but it asks the committee first. */
  StepResult query(Route route, String schema, SqlStep step, long deadline) throws SQLException {
    QuickQuery quick = new QuickQuery(route, schema, step);
    asking = quick;
    try {
      StepResult result = quick.resultOrNull(deadline);
      return result != null ? result : read(route, schema, step, ReadTransaction.clock(), deadline);
    } finally {
      asking = null;
    }
  }

  private static boolean isConflict(@Nullable SqlFailure failure) {
    return failure != null && failure.sqlState().equals("40001");
  }

  void cancel() {
    Optional.ofNullable(asking).ifPresent(QuickQuery::cancel);

    Optional.ofNullable(reading).ifPresent(ReadTransaction::cancel);
  }

  /** Ends the transaction that is under way. */
  void abort() {
    Optional.ofNullable(reading).ifPresent(ReadTransaction::end);
  }
}
