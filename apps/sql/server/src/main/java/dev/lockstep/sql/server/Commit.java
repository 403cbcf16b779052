package dev.lockstep.sql.server;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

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

  private final Database database;
  private final Speculation speculation;
  private final SpeculativeTransaction transaction;
  private final List<SqlCommand.Claim> claims;

  Commit(
      Database database,
      Speculation speculation,
      SpeculativeTransaction transaction,
      List<SqlCommand.Claim> claims) {
    this.database = database;
    this.speculation = speculation;
    this.transaction = transaction;
    this.claims = claims;
  }

  Verdict carryOut() {
    TransactionRun run = transaction.continuedOrNull(claims);
    if (run != null && run.isUnguarded()) {
      run = rewoundOrNull(run);
    }
    if (run == null || !goOn(run)) {
      return again();
    }
    try {
      return run.finish() == null ? committed(run) : again();
    } catch (TransactionRun.Disturbed e) {
      return again();
    }
  }

  /** Other replicas may do its steps only now, so that is what counts. */
  private TransactionRun rewoundOrNull(TransactionRun run) {
    try {
      run.transaction().rewind();
      return newRun(run.transaction());
    } catch (SQLException e) {
      return null; // the engine has ended it, and holds the snapshot elsewhere
    }
  }

  private TransactionRun newRun(EngineTransaction in) {
    SpeculativeTransaction.Beginning beginning = transaction.beginning();
    return new TransactionRun(database, in, beginning.schema(), beginning.circumstances(), false);
  }

  private Verdict committed(TransactionRun run) {
    try {
      run.transaction().commit();
      return run.hasChanged() ? Verdict.CHANGED : Verdict.UNCHANGED;
    } catch (SQLException e) {
      return afterFailedCommit(e);
    }
  }

  /** Does the rest; whether all of it came to what was claimed. */
  private boolean goOn(TransactionRun run) {
    if (run.steps() == claims.size()) {
      return true;
    }
    Watch watching = speculation.watch();
    try {
      run.transaction().hurry();
      for (int i = run.steps(); i < claims.size(); i++) {
        if (!matches(next(run, claims.get(i)), claims.get(i)) || run.isFailed()) {
          return false;
        }
      }
      return true;
    } catch (TransactionRun.Disturbed e) {
      return false;
    } catch (SQLException e) {
      throw new DatabaseBroken("a transaction cannot be hurried", e);
    } finally {
      watching.close();
    }
  }

  private static boolean matches(StepResult result, SqlCommand.Claim claim) {
    return Arrays.equals(ResultHash.of(result), claim.hash());
  }

  private static StepResult next(TransactionRun run, SqlCommand.Claim claim)
      throws TransactionRun.Disturbed {
    return run.next(claim.step(), TransactionRun::givenIds);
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
      for (SqlCommand.Claim claim : claims) {
        StepResult result = next(run, claim);
        if (!matches(result, claim)) {
          boolean conflict =
              result.failureOrNull() != null && result.failureOrNull().sqlState().equals("40001");
          return conflict ? Verdict.CONFLICT : Verdict.FALSE;
        }
      }
      if (run.isFailed()) {
        return Verdict.FAILED;
      }
      SqlFailure late = run.finish();
      if (late != null) {
        return late.isConflict() ? Verdict.CONFLICT : Verdict.VIOLATED;
      }
      return committed(run);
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
