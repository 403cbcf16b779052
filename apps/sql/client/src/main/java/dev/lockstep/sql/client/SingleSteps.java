package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Does steps that are transactions of their own. One thread at a time, but for {@link #cancel} and
 * {@link #abort}.
 */
@NullMarked
final class SingleSteps {
  /** Replicas that do not agree about a query for so often never will. */
  private static final int READ_ATTEMPTS_MAX = 4;

  /** How often a step is run that conflicts with others. */
  private static final int TRIES_MAX = 10;

  private volatile @Nullable QuickQuery asking;
  private volatile @Nullable ReadTransaction reading;
  private volatile @Nullable WriteTransaction writing;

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

  /** Does a statement or a batch. A change is done where it is ordered, if it cannot take long. */
  StepResult perform(Route route, String schema, SqlStep given, long deadline) throws SQLException {
    if (mayRead(given)) {
      StepResult read =
          read(
              route,
              schema,
              given,
              route.group().isLeased() ? 0 : ReadTransaction.clock(),
              deadline);
      if (!needsWriting(read)) {
        return read;
      }
    }
    try {
      SqlStep step = route.checked(given, 0);
      SqlReply reply = route.group().call(new SqlCommand.ExecuteNow(schema, step), deadline);
      if (!(reply instanceof SqlReply.Result result)) {
        throw Group.unexpected(reply);
      }
      return result.result().visible();
    } catch (SQLTransactionRollbackException e) {
      if (e.getErrorCode() == SqlFailure.UNTRIED) {
        return tried(route, schema, given, deadline);
      }
      throw e;
    }
  }

  /**
   * What is ordered all replicas must finish, whatever time and memory it takes. So what may take
   * much is done ahead of the order first; if that fails, nobody has to.
   */
  StepResult tried(Route route, String schema, SqlStep step, long deadline) throws SQLException {
    long nanos = deadline - System.nanoTime();
    for (int attempts = 1; ; attempts++) {
      try {
        WriteTransaction alone = WriteTransaction.begin(route, schema, deadline);
        writing = alone;
        StepResult result = alone.performBatch(step, deadline);
        if (result.failureOrNull() == null) {
          writing = null;
          alone.commit(System.nanoTime() + nanos);
        } else if (route.group().isLeased()) {
          alone.confirmFailure(System.nanoTime() + nanos);
        }
        if (!isConflict(result.failureOrNull()) || attempts == TRIES_MAX) {
          return result;
        }
      } catch (SQLException e) {
        if (!isConflict(SqlErrors.failure(e)) || attempts == TRIES_MAX) {
          throw e;
        }
      } finally {
        abort();
        writing = null;
      }
    }
  }

  private static boolean isConflict(@Nullable SqlFailure failure) {
    return failure != null
        && failure.sqlState().equals("40001")
        && failure.vendorCode() != SqlFailure.LEASE_LOST;
  }

  void cancel() {
    Optional.ofNullable(asking).ifPresent(QuickQuery::cancel);
    Optional.ofNullable(writing).ifPresent(WriteTransaction::cancel);
    Optional.ofNullable(reading).ifPresent(ReadTransaction::cancel);
  }

  /** Ends the transaction that is under way. */
  void abort() throws SQLException {
    Optional.ofNullable(reading).ifPresent(ReadTransaction::end);
    WriteTransaction open = writing;
    if (open != null) {
      open.rollback();
    }
  }
}
