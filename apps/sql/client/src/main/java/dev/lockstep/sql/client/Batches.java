package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** What batches of statements come to. */
final class Batches {
  /** Statements of a batch in a transaction that are sent as one step. */
  private static final int PART_MAX = 500;

  private Batches() {}

  /** Does a step. */
  interface Performer {
    StepResult perform(SqlStep step) throws SQLException;
  }

  /** Does the statements as one step. */
  static List<SqlResult> whole(List<SqlStatement> statements, Performer performer)
      throws SQLException {
    List<SqlResult> results = new ArrayList<>();
    add(performer.perform(step(statements)), results);
    if (results.size() != statements.size()) {
      throw SqlErrors.exception("08P01", "the group answered fewer results than it was asked for");
    }
    return results;
  }

  /** A round trip to the master for each part of the batch, not for each statement. */
  static List<SqlResult> inParts(List<SqlStatement> statements, Performer performer)
      throws SQLException {
    List<SqlResult> results = new ArrayList<>();
    for (int from = 0; from < statements.size(); from += PART_MAX) {
      add(
          performer.perform(
              step(statements.subList(from, Math.min(statements.size(), from + PART_MAX)))),
          results);
    }
    return results;
  }

  /** The statements as one step. */
  private static SqlStep step(List<SqlStatement> statements) {
    return new SqlStep.Batch(statements.stream().map(MaxRows::without).toList(), List.of());
  }

  /** Adds what a batch came to, up to the first of its statements that failed. */
  private static void add(StepResult result, List<SqlResult> results) throws SQLException {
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
