package dev.lockstep.sql.server;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the COMMIT of one transaction that is seized. Service thread only. */
final class Commit {
  /** What came of it, the same on all replicas. */
  enum Verdict {
    /** Committed, and the database is another one. */
    CHANGED(null),
    /** Committed, but it only read. */
    UNCHANGED(null),
    /** Rolled back: the results are not those that the client was shown. */
    FALSE(failure("40001", "what the master showed is not what the group found; run it again")),
    /** Rolled back: another transaction was committed first that changes the same. */
    CONFLICT(SqlFailure.conflict()),
    /** Rolled back: a constraint does not hold that is checked at the end. */
    VIOLATED(failure("23000", "the transaction violates a deferred constraint")),
    /** Rolled back: the engine does not take the rows that it wrote itself. */
    UNAPPLIED(
        failure(
            "0A000",
            "the rows that a statement wrote cannot be logged and written again; write them with plain INSERT, UPDATE and DELETE")),
    /** Rolled back: a step has failed, as the client knows. */
    FAILED(failure("25P02", "a transaction that has failed cannot be committed"));

    private final SqlFailure failureOrNull;

    Verdict(SqlFailure failureOrNull) {
      this.failureOrNull = failureOrNull;
    }

    private static SqlFailure failure(String sqlState, String message) {
      return new SqlFailure(sqlState, 0, message);
    }

    /** What the client is told; null if it is committed. */
    SqlFailure failureOrNull() {
      return failureOrNull;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(Commit.class);

  private final Database database;
  private final Speculation speculation;
  private final SpeculativeTransaction transaction;
  private final List<SqlCommand.Claim> claims;
  private final AgreedRows agreed;
  private final boolean vouched;
  private final boolean overtaken;
  private Effect effect = Effect.NONE;

  /**
   * @param vouched whether f+1 replicas have signed that the steps come to what is claimed
   * @param overtaken whether anything was committed since the transaction's snapshot
   */
  Commit(
      Database database,
      Speculation speculation,
      SpeculativeTransaction transaction,
      SqlCommand.Commit command,
      boolean vouched,
      boolean overtaken) {
    this.database = database;
    this.speculation = speculation;
    this.transaction = transaction;
    this.vouched = vouched;
    this.overtaken = overtaken;
    claims = command.claims();
    agreed = new AgreedRows(database, command);
  }

  /** What it has committed. */
  Effect effect() {
    return effect;
  }

  /**
   * A certificate's rows were updated on some replicas, and removed and inserted on others. Their
   * engines may find other faults in a transaction that began before, or one in a step that is
   * undone. So all such faults are conflicts.
   */
  Verdict carryOut() {
    if (!database.history().hasPublishedSince(transaction.beginning().version())) {
      return verdict();
    }
    if (IntStream.range(0, claims.size()).anyMatch(i -> Weights.isUndone(claims, i))) {
      transaction.rollback();
      return Verdict.CONFLICT;
    }
    Verdict verdict = verdict();
    return verdict.failureOrNull() == null ? verdict : Verdict.CONFLICT;
  }

  private Verdict verdict() {
    if (!agreed.areValid()) {
      transaction.rollback();
      return Verdict.FALSE;
    }
    Set<String> tables =
        agreed
            .tables()
            .map(database.workspaces()::root)
            .collect(Collectors.toCollection(HashSet::new));
    transaction.locks().forEach(lock -> tables.add(lock.table()));
    speculation.workspaces().host().overlaps().open(tables);
    TransactionRun run = transaction.continuedOrNull(claims);
    if (run != null && (run.isUnguarded() || !agreed.isEmpty())) {
      run = agreed.needExclusiveAccess(run.transaction()) ? null : rewoundOrNull(run.transaction());
    }
    if (run == null) {
      return again();
    }
    run.runner().enterOrder();
    try {
      return goOn(run) && finishOrNull(run) == null ? committed(run) : again();
    } catch (TransactionRun.Disturbed e) {
      return again();
    }
  }

  /** Other replicas may do its steps only now, so that is what counts. */
  private TransactionRun rewoundOrNull(EngineTransaction begun) {
    try {
      begun.rewind();
      return newRun(begun);
    } catch (SQLException e) {
      return null; // the engine has ended it, and holds the snapshot elsewhere
    }
  }

  private TransactionRun newRun(EngineTransaction in) {
    SpeculativeTransaction.Beginning beginning = transaction.beginning();
    return new TransactionRun(
        database, in, beginning.schema(), beginning.circumstances(), TransactionRun.Role.ORDERED);
  }

  private Verdict committed(TransactionRun run) {
    if (database.locks().conflicts(run.runner().locks(), transaction.beginning().version())) {
      run.transaction().rollback();
      return Verdict.CONFLICT;
    }
    try {
      run.transaction().commit();
      effect = Effect.of(run.runner());
      database.sequences().set(run.runner().ownSequences());
      return run.hasChanged() ? Verdict.CHANGED : Verdict.UNCHANGED;
    } catch (SQLException e) {
      return afterFailedCommit(e);
    }
  }

  /** Does the rest; whether all of it came to what was claimed. */
  private boolean goOn(TransactionRun run) throws TransactionRun.Disturbed {
    if (run.steps() == claims.size()) {
      return true;
    }
    Watch watching = speculation.watch();
    try {
      run.transaction().hurry();
      return restOrNull(run) == null;
    } catch (SQLException e) {
      throw new DatabaseBroken("a transaction cannot be hurried", e);
    } finally {
      watching.close();
    }
  }

  /** Does the steps that are left; returns why the transaction fails, if it does. */
  private Verdict restOrNull(TransactionRun run) throws TransactionRun.Disturbed {
    try {
      if (agreed.haveStaleSequences() || overtaken && agreed.conflict(run.transaction())) {
        return Verdict.CONFLICT;
      }
      for (int i = run.steps(); i < claims.size(); i++) {
        Verdict failure = agreed.apply(i, run) ? null : executeOrNull(run, i);
        if (failure != null) {
          return failure;
        }
      }
      return run.isFailed() ? Verdict.FAILED : null;
    } catch (SQLException e) {
      return afterFailedRows(e);
    }
  }

  private Verdict afterFailedRows(SQLException e) throws TransactionRun.Disturbed {
    Engine.FailureKind kind = database.engine().kindOf(e);
    if (kind == Engine.FailureKind.FATAL) {
      throw new DatabaseBroken("rows cannot be written", e);
    } else if (kind != Engine.FailureKind.STATEMENT && kind != Engine.FailureKind.CONFLICT) {
      throw new TransactionRun.Disturbed(kind, String.valueOf(e.getMessage()));
    } else if (overtaken) {
      return Verdict.CONFLICT;
    }
    LOG.warn("recorded rows cannot be written: {}", e.getMessage());
    return Verdict.UNAPPLIED;
  }

  /**
   * Executes a step; returns why the transaction fails, if it does. What replicas have vouched for
   * is not read again, because another physical order of rows could give another answer.
   */
  private Verdict executeOrNull(TransactionRun run, int index) throws TransactionRun.Disturbed {
    SqlCommand.Claim claim = claims.get(index);
    AnalyzedStep step = vouched ? analyzedOrNull(run, claim.step()) : null;
    if (step != null && step.onlyReads()) {
      run.skip();
      return null;
    }
    StepResult result = run.next(claim.step(), TransactionRun::givenIds);
    SqlFailure failure = result.failureOrNull();
    if (Arrays.equals(ResultHash.of(result), claim.hash())
        || step != null && failure == null && !step.writes()) {
      return null;
    }
    if (failure != null && failure.sqlState().equals("40001")) {
      return Verdict.CONFLICT;
    }
    if (step != null && failure != null && Weights.isUndone(claims, index)) {
      return null; // it has met another bad row first
    }
    LOG.info(
        "step {} of {} does not give the result that the client was shown{}",
        run.steps(),
        transaction.key(),
        failure == null ? "" : "; it fails here with " + failure.sqlState());
    return Verdict.FALSE;
  }

  private AnalyzedStep analyzedOrNull(TransactionRun run, SqlStep step) {
    try {
      return step.statements().isEmpty() ? null : AnalyzedStep.of(database, run.schema(), step);
    } catch (DatabaseBroken e) {
      throw e;
    } catch (RefusedSql | RuntimeException | StackOverflowError e) {
      return null; // executing it fails in the same way
    }
  }

  /** Checks deferred constraints; returns why the transaction fails, if it does. */
  private Verdict finishOrNull(TransactionRun run) throws TransactionRun.Disturbed {
    SqlFailure late = run.finish();
    if (late != null) {
      return late.isConflict() ? Verdict.CONFLICT : Verdict.VIOLATED;
    }
    try {
      return agreed.satisfyDeferred(run.transaction()) ? null : Verdict.VIOLATED;
    } catch (SQLException e) {
      return afterFailedRows(e);
    }
  }

  /** Does everything from the first step, with nothing in the way. */
  private Verdict again() {
    SpeculativeTransaction.Beginning beginning = transaction.beginning();
    EngineTransaction fresh = null;
    try {
      // First its own locks: others that wait for them could not be stopped on every engine.
      fresh = beginning.transaction().undisturbed();
      speculation.exclusive();
      TransactionRun run = newRun(fresh);
      Verdict failure = restOrNull(run);
      failure = failure == null ? finishOrNull(run) : failure;
      return failure == null ? committed(run) : failure;
    } catch (TransactionRun.Disturbed e) {
      throw new DatabaseBroken(
          "a statement has no locks or memory, though nothing of Lockstep is in its way", e);
    } catch (SQLException e) {
      return afterFailedCommit(e);
    } finally {
      if (fresh != null) {
        fresh.rollback();
      }
      speculation.resume();
    }
  }

  private Verdict afterFailedCommit(SQLException e) {
    return switch (database.engine().kindOf(e)) {
      case STATEMENT -> Verdict.FAILED;
      default -> throw new DatabaseBroken("a transaction cannot be committed", e);
    };
  }
}
