package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepBytes;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A session's transaction that may write. It runs on the committee. It becomes a {@link
 * LeasedTransaction} once it changes the schema or is too large for that. One thread at a time, but
 * for {@link #cancel} and {@link #abort}.
 */
@NullMarked
final class SessionTransaction {

  private final Route route;
  private final SingleSteps steps;
  private final SessionState session;
  private final CommitteeTransaction committee;

  private boolean hasBegun;
  private volatile @Nullable LeasedTransaction leased;

  SessionTransaction(
      Route route, SingleSteps steps, SessionState session, CommitteeTransaction committee) {
    this.route = route;
    this.steps = steps;
    this.session = session;
    this.committee = committee;
  }

  @Nullable LeasedTransaction leased() {
    return leased;
  }

  /** Whether it has done nothing that the application could notice. */
  boolean isEmpty() {
    return !hasBegun && leased == null;
  }

  /** Does a step in the session's present schema. */
  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    if (leased != null) {
      return exclusively(schema, step, deadline);
    }
    StepResult result = onCommittee(schema, step, deadline);
    return isTooLarge(result.failureOrNull()) ? exclusively(schema, step, deadline) : result;
  }

  /** A step that is too large for the committee fails, and leaves the transaction as it was. */
  private StepResult onCommittee(String schema, SqlStep step, long deadline) throws SQLException {
    hasBegun = true;
    if (step instanceof SqlStep.UseSchema use
        && SessionScope.isOne(use.schema())
        && !committee.isFailed()) {
      return LeasedTransaction.DONE;
    } else if (StepBytes.of(step).length > Certificate.BYTES_MAX && !committee.isFailed()) {
      return new StepResult.Failed(
          new SqlFailure("54000", SqlFailure.TOO_LARGE, "the statement has too many bytes"));
    }
    return followedUp(schema, committee.perform(schema, step, deadline), deadline);
  }

  /** Executes the statements with which a function has ended. */
  private StepResult followedUp(String schema, StepResult result, long deadline)
      throws SQLException {
    long nanos = deadline - System.nanoTime();
    for (String sql : committee.takeStatements()) {
      StepResult later =
          exclusively(
              schema,
              new SqlStep.Execute(SqlStatement.of(sql), List.of()),
              System.nanoTime() + nanos);
      if (later.failureOrNull() != null) {
        return later;
      }
    }
    return result;
  }

  static boolean isTooLarge(@Nullable SqlFailure failure) {
    return failure != null && failure.vendorCode() == SqlFailure.TOO_LARGE;
  }

  /** Does a step, and all later ones, with the database to itself. */
  StepResult exclusively(String schema, SqlStep step, long deadline) throws SQLException {
    if (leased == null && committee.isFailed()) {
      return committee.perform(schema, step, deadline);
    }
    return lease(
        lease -> {
          StepResult result = lease.perform(schema, step, deadline);
          SqlFailure failure = result.failureOrNull();
          return failure != null && failure.sqlState().equals(SqlFailure.NEEDS_COMMITTEE)
              ? followedUp(schema, committee.performIn(lease, schema, step, deadline), deadline)
              : result;
        },
        deadline);
  }

  private interface Use {
    StepResult of(LeasedTransaction lease) throws SQLException;
  }

  /** Hands the transaction over to the lease, if there is none yet. */
  private StepResult lease(Use use, long deadline) throws SQLException {
    LeasedTransaction lease = leased;
    if (lease != null) {
      return use.of(lease);
    }

    long time =
        committee.timeMicros() != 0
            ? committee.timeMicros()
            : route.client().committee().fresh(route.group(), deadline).timeMicros();

    committee.prepareForLease(deadline);
    route.client().committee().drain(committee.number(), deadline);
    lease = new LeasedTransaction(route, steps, route.client().newTransactionId(), time);
    leased = lease;

    committee.moveInto(lease);

    try {
      return use.of(lease);
    } finally {
      // Only now, so that the lease has got its time, and nobody its locks.
      committee.leaveCommittee();
    }
  }

  void commit(long deadline) throws SQLException {

    if (leased != null) {

      lease(
          lease -> {
            session.drawn = lease.drawnAfter(session.drawn, deadline);
            lease.commit(deadline);
            return LeasedTransaction.DONE;
          },
          deadline);
    } else {
      committee.commit(deadline);
    }
  }

  void rollback(long deadline) throws SQLException {
    committee.rollback();
    LeasedTransaction lease = leased;
    if (lease != null) {
      session.drawn = lease.drawnAfter(session.drawn, deadline);
      lease.rollback();
    }
  }

  void abort() throws SQLException {
    committee.abandon();
    cancel();
    LeasedTransaction lease = leased;
    if (lease != null) {
      lease.rollback();
    }
  }

  void cancel() {
    committee.cancel();
  }
}
