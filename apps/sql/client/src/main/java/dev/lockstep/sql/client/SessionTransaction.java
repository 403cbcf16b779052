package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Ability;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepBytes;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A session's transaction that may write. It runs on the committee, or in a group without one as a
 * {@link WriteTransaction}. It becomes a {@link LeasedTransaction} once it changes the schema or is
 * too large for either. One thread at a time, but for {@link #cancel} and {@link #abort}.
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
  private final SessionState session;
  private final @Nullable CommitteeTransaction committee;
  private final boolean mayLease;

  /** A commit has each of them once. */
  private final Set<String> texts = new HashSet<>();

  private String firstSchema = "";
  private long bytes = COMMIT_BYTES;
  private boolean hasBegun;
  private volatile @Nullable WriteTransaction writing;
  private volatile @Nullable LeasedTransaction leased;

  /**
   * @param mayLease whether a {@link WriteTransaction} may outgrow a command
   */
  SessionTransaction(
      Route route,
      SingleSteps steps,
      SessionState session,
      @Nullable CommitteeTransaction committee,
      boolean mayLease) {
    this.route = route;
    this.steps = steps;
    this.session = session;
    this.committee = committee;
    this.mayLease = mayLease;
  }

  boolean hasCommittee() {
    return committee != null;
  }

  @Nullable LeasedTransaction leased() {
    return leased;
  }

  /** Whether it has done nothing that the application could notice. */
  boolean isEmpty() {
    return !hasBegun && writing == null && leased == null;
  }

  /** Does a step in the session's present schema. */
  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    if (leased != null || (isTooLarge() && !hasFailed())) {
      return exclusively(schema, step, deadline);
    } else if (committee == null) {
      return onSnapshot(schema, step, deadline);
    }
    StepResult result = onCommittee(schema, step, deadline);
    return isTooLarge(result.failureOrNull()) ? exclusively(schema, step, deadline) : result;
  }

  /** A step that is too large for the committee fails, and leaves the transaction as it was. */
  private StepResult onCommittee(String schema, SqlStep step, long deadline) throws SQLException {
    hasBegun = true;
    if (step instanceof SqlStep.UseSchema use && SessionScope.isOne(use.schema()) && !hasFailed()) {
      return LeasedTransaction.DONE;
    } else if (StepBytes.of(step).length > Certificate.BYTES_MAX && !hasFailed()) {
      return new StepResult.Failed(
          new SqlFailure("54000", SqlFailure.TOO_LARGE, "the statement has too many bytes"));
    }
    return followedUp(
        schema, Objects.requireNonNull(committee).perform(schema, step, deadline), deadline);
  }

  /** Executes the statements with which a function has ended. */
  private StepResult followedUp(String schema, StepResult result, long deadline)
      throws SQLException {
    long nanos = deadline - System.nanoTime();
    for (String sql : Objects.requireNonNull(committee).takeStatements()) {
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

  private StepResult onSnapshot(String schema, SqlStep step, long deadline) throws SQLException {
    WriteTransaction open = writing;
    if (open == null) {
      open = WriteTransaction.begin(route, schema, deadline);
      writing = open;
      firstSchema = schema;
    }
    StepResult result = open.performBatch(step, deadline);
    if (mayLease) {
      int last = open.claims().size() - 1;
      if (isTooLarge(result.failureOrNull())) {
        return lease(last, lease -> lease.perform(schema, step, deadline), deadline);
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

  private boolean isTooLarge() {
    return bytes > route.group().commandBytesMax();
  }

  private boolean hasFailed() {
    WriteTransaction open = writing;
    return open != null ? open.isFailed() : committee != null && committee.isFailed();
  }

  /** Does a step, and all later ones, with the database to itself. */
  StepResult exclusively(String schema, SqlStep step, long deadline) throws SQLException {
    if (leased == null && hasFailed()) {
      return committee == null
          ? onSnapshot(schema, step, deadline)
          : committee.perform(schema, step, deadline);
    }
    return lease(
        claimCount(),
        lease -> {
          StepResult result = lease.perform(schema, step, deadline);
          SqlFailure failure = result.failureOrNull();
          return committee != null
                  && failure != null
                  && failure.sqlState().equals(SqlFailure.NEEDS_COMMITTEE)
              ? followedUp(schema, committee.performIn(lease, schema, step, deadline), deadline)
              : result;
        },
        deadline);
  }

  private int claimCount() {
    WriteTransaction open = writing;
    return open == null ? 0 : open.claims().size();
  }

  private interface Use {
    StepResult of(LeasedTransaction lease) throws SQLException;
  }

  /** Hands so many steps of the open transaction over to the lease, if there is none yet. */
  private StepResult lease(int count, Use use, long deadline) throws SQLException {
    LeasedTransaction lease = leased;
    if (lease != null) {
      return use.of(lease);
    } else if (!route.client().has(Ability.SCHEMA_LEASE)) {
      throw SqlErrors.exception(
          "0A000",
          "a transaction can change the schema or be this large only under version 4 of the SQL rules; upgrade and start all replicas");
    }
    WriteTransaction open = writing;
    long time =
        committee == null
            ? 0
            : committee.timeMicros() != 0
                ? committee.timeMicros()
                : route.client().committee().fresh(route.group(), deadline).timeMicros();

    if (committee != null) {
      committee.prepareForLease(deadline);
      route.client().committee().drain(committee.number(), deadline);
    }
    lease =
        new LeasedTransaction(
            route, steps, open == null ? route.client().newTransactionId() : open.id(), time);
    leased = lease;
    writing = null;
    if (committee != null) {
      committee.moveInto(lease);
    }
    String schema = firstSchema;
    for (int i = 0; open != null && i < count; i++) {
      SqlStep step = open.claims().step(i);
      schema = step instanceof SqlStep.UseSchema next ? next.schema() : schema;
      lease.remember(schema, step, open.claims().shown(i));
    }
    try {
      return use.of(lease);
    } finally {
      // Only now, so that the lease has got its time, and nobody its locks.
      if (open != null) {
        open.rollback();
      } else if (committee != null) {
        committee.leaveCommittee();
      }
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
    if (leased != null
        || (isTooLarge() && !hasFailed() && route.client().has(Ability.SCHEMA_LEASE))) {

      lease(
          claimCount(),
          lease -> {
            session.drawn = lease.drawnAfter(session.drawn, deadline);
            lease.commit(deadline);
            return LeasedTransaction.DONE;
          },
          deadline);
    } else if (open != null) {
      open.commit(deadline);
    } else if (committee != null) {
      committee.commit(deadline);
    }
  }

  void rollback(long deadline) throws SQLException {
    if (committee != null) {
      committee.rollback();
    }
    LeasedTransaction lease = leased;
    if (lease != null) {
      session.drawn = lease.drawnAfter(session.drawn, deadline);
    }
    endOrdered();
  }

  void abort() throws SQLException {
    if (committee != null) {
      committee.abandon();
    }
    cancel();
    endOrdered();
  }

  private void endOrdered() throws SQLException {
    WriteTransaction open = writing;
    LeasedTransaction lease = leased;
    if (lease != null) {
      lease.rollback();
    } else if (open != null) {
      open.rollback();
    }
  }

  void cancel() {
    Optional.ofNullable(committee).ifPresent(CommitteeTransaction::cancel);
    Optional.ofNullable(writing).ifPresent(WriteTransaction::cancel);
  }
}
