package dev.lockstep.sql.client;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepBytes;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A session's transaction that may write. It takes no more than it needs: at READ COMMITTED nothing
 * while it only reads, then a {@link WriteTransaction}, and a {@link LeasedTransaction} once it
 * changes the schema or outgrows a command. One thread at a time, but for {@link #cancel} and
 * {@link #rollback}.
 */
@NullMarked
final class SessionTransaction {
  /**
   * What a claim takes in a commit beside its step, and what the commit takes beside its claims.
   */
  private static final int CLAIM_BYTES = 96;

  private static final int COMMIT_BYTES = 8192;

  private final Route route;
  private final SingleSteps steps;
  private final boolean readCommitted;
  private final boolean mayLease;

  /** The savepoints that were set while it only read. */
  private final List<SqlStep> savepoints = new ArrayList<>();

  /** A commit has each of them once. */
  private final Set<String> texts = new HashSet<>();

  private String firstSchema = "";
  private long bytes = COMMIT_BYTES;
  private volatile @Nullable WriteTransaction writing;
  private volatile @Nullable LeasedTransaction leased;

  SessionTransaction(Route route, SingleSteps steps, boolean readCommitted, boolean mayLease) {
    this.route = route;
    this.steps = steps;
    this.readCommitted = readCommitted;
    this.mayLease = mayLease;
  }

  @Nullable LeasedTransaction leased() {
    return leased;
  }

  /** Whether it has done nothing that the application could notice. */
  boolean isEmpty() {
    return !readCommitted && writing == null && leased == null;
  }

  /** Does a step in the session's present schema. */
  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    if (leased != null || (bytes > route.group().commandBytesMax() && !hasFailed())) {
      return exclusively(schema, step, deadline);
    }
    WriteTransaction open = writing;
    if (open == null) {
      StepResult read = readCommitted ? withoutSnapshot(schema, step, deadline) : null;
      if (read != null) {
        return read;
      }
      open = WriteTransaction.begin(route, schema, step, new Retries(readCommitted), deadline);
      writing = open;
      firstSchema = schema;
      for (SqlStep savepoint : savepoints) {
        open.performBatch(savepoint, deadline);
      }
    }
    StepResult result = open.performBatch(step, deadline);
    if (mayLease) {
      int last = open.claims().size() - 1;
      if (isTooLarge(result.failureOrNull())) {
        return lease(last, lease -> lease.perform(schema, step, deadline));
      }
      bytes +=
          CLAIM_BYTES
              + (long) StepBytes.of(open.claims().step(last)).length
              + open.claims().neededRowBytes(last);
      if (step instanceof SqlStep.Execute one && !texts.add(one.statement().sql())) {
        bytes -= one.statement().sql().length();
      }
    }
    return result;
  }

  static boolean isTooLarge(@Nullable SqlFailure failure) {
    return failure != null && failure.vendorCode() == SqlFailure.TOO_LARGE;
  }

  private boolean hasFailed() {
    WriteTransaction open = writing;
    return open != null && open.isFailed();
  }

  /** Null if the step needs the transaction to begin. So does a failure, which has to fail it. */
  private @Nullable StepResult withoutSnapshot(String schema, SqlStep step, long deadline)
      throws SQLException {
    if (step instanceof SqlStep.Savepoint savepoint) {
      int at =
          savepoints.lastIndexOf(
              new SqlStep.Savepoint(SqlStep.Savepoint.Action.SET, savepoint.name()));
      if (savepoint.action() == SqlStep.Savepoint.Action.SET) {
        savepoints.add(step);
      } else if (at < 0) {
        return null;
      } else {
        savepoints
            .subList(
                savepoint.action() == SqlStep.Savepoint.Action.RELEASE ? at : at + 1,
                savepoints.size())
            .clear();
      }
    } else if (!(step instanceof SqlStep.UseSchema)) {
      StepResult read =
          SingleSteps.mayRead(step)
              ? steps.read(route, schema, step, SqlStep.Checked.NO_CLOCK, deadline)
              : null;
      if (read instanceof StepResult.Failed failed && failed.failure().sqlState().equals("57014")) {
        throw SqlErrors.exception(failed.failure());
      }
      return read instanceof StepResult.Failed ? null : read;
    }
    return LeasedTransaction.DONE;
  }

  /** Does a step, and all later ones, with the database to itself. */
  StepResult exclusively(String schema, SqlStep step, long deadline) throws SQLException {
    WriteTransaction open = writing;
    if (open != null && open.isFailed()) {
      return open.performBatch(step, deadline);
    }
    return lease(
        open == null ? 0 : open.claims().size(), lease -> lease.perform(schema, step, deadline));
  }

  private interface Use {
    StepResult of(LeasedTransaction lease) throws SQLException;
  }

  /** Hands so many steps of the open transaction over to the lease, if there is none yet. */
  private StepResult lease(int count, Use use) throws SQLException {
    LeasedTransaction lease = leased;
    if (lease != null) {
      return use.of(lease);
    } else if (route.client().rulesVersion() < 4) {
      throw SqlErrors.exception(
          "0A000",
          "a transaction can change the schema or be this large only under version 4 of the SQL rules; upgrade and start all replicas");
    }
    WriteTransaction open = writing;
    lease =
        new LeasedTransaction(
            route, steps, open == null ? route.client().newTransactionId() : open.id());
    leased = lease;
    writing = null;
    if (open == null) {
      for (SqlStep savepoint : savepoints) {
        lease.remember("", savepoint, ResultHash.of(LeasedTransaction.DONE));
      }
      return use.of(lease);
    }
    open.claims().restorePlainReads();
    String schema = firstSchema;
    for (int i = 0; i < count; i++) {
      SqlStep step = open.claims().step(i);
      schema = step instanceof SqlStep.UseSchema next ? next.schema() : schema;
      lease.remember(schema, step, open.claims().shown(i));
    }
    try {
      return use.of(lease);
    } finally {
      open.rollback(); // only now, so that the lease has got its time
    }
  }

  /** See {@link AdvisoryLocks.Snapshot}. A lease has all commits. */
  void catchUp(long key, long deadline) throws SQLException {
    WriteTransaction open = writing;
    if (open != null) {
      open.catchUp(key, deadline);
    }
  }

  void commit(long deadline) throws SQLException {
    WriteTransaction open = writing;
    if (open != null
        && (bytes <= route.group().commandBytesMax()
            || open.isFailed()
            || route.client().rulesVersion() < 4)) {
      open.commit(deadline);
    } else if (open != null || leased != null) {
      lease(
          open == null ? 0 : open.claims().size(),
          lease -> {
            lease.commit(deadline);
            return LeasedTransaction.DONE;
          });
    }
  }

  void rollback() throws SQLException {
    WriteTransaction open = writing;
    LeasedTransaction lease = leased;
    if (lease != null) {
      lease.rollback();
    } else if (open != null) {
      open.rollback();
    }
  }

  void cancel() {
    Optional.ofNullable(writing).ifPresent(WriteTransaction::cancel);
  }
}
