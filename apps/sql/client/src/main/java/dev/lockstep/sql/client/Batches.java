package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.List;

/** What batches of statements come to. */
final class Batches {
  private Batches() {}

  /** The statements as one step. */
  static SqlStep step(List<SqlStatement> statements) {
    return new SqlStep.Batch(statements.stream().map(MaxRows::without).toList(), List.of());
  }

  /** Adds what a batch came to, up to the first of its statements that failed. */
  static void add(StepResult result, List<SqlResult> results) throws SQLException {
    if (result instanceof StepResult.Batch batch) {
      for (StepResult each : batch.results()) {
        if (each instanceof StepResult.Done done) {
          results.add(done.result());
        }
      }
    }
    if (result.failureOrNull() != null) {
      throw failure(results, SqlErrors.exception(result.failureOrNull()));
    }
  }

  /** What a batch ends with, of which some statements were done before one failed. */
  static BatchUpdateException failure(List<SqlResult> before, SQLException why) {
    long[] counts = before.stream().mapToLong(SqlResult::updateCount).toArray();
    BatchUpdateException failure =
        new BatchUpdateException(
            why.getMessage(), why.getSQLState(), why.getErrorCode(), counts, why);
    failure.setNextException(why);
    return failure;
  }
}
