package dev.lockstep.sql.server;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Does the steps of one transaction that only reads: after a failure nothing is done until the
 * transaction is rolled back, to a savepoint or as a whole. One thread at a time.
 */
final class TransactionRun {
  /** It could not be done, for a reason that has to do with this replica only. */
  static final class Disturbed extends Exception {
    private static final long serialVersionUID = 1L;
    private final FailureKind kind;

    Disturbed(FailureKind kind, String message) {
      super(message, null, false, false);
      this.kind = kind;
    }

    FailureKind kind() {
      return kind;
    }
  }

  private final Database database;
  private final EngineTransaction transaction;
  private String schema;

  private final StepRunner runner;

  private final Export export;

  /** Those that are set, oldest first. An engine may remember others, of steps that were undone. */
  private final List<String> savepoints = new ArrayList<>();

  private boolean failed;

  private int steps;

  TransactionRun(
      Database database,
      EngineTransaction transaction,
      String schema,
      Plan.Circumstances circumstances) {
    this.database = database;
    this.transaction = transaction;
    this.schema = schema;

    runner = new StepRunner(database, transaction, circumstances);
    export = new Export(database, transaction);
  }

  EngineTransaction transaction() {
    return transaction;
  }

  /**
   * Does the next step.
   *
   * @throws Disturbed if a lock or memory was not to be had, or somebody cancelled it
   * @throws DatabaseBroken if the database does not work
   */
  StepResult next(SqlStep step) throws Disturbed {
    try {
      StepResult result = attempt(step);
      steps++;
      if (result.failureOrNull() != null) {
        fail(result.failureOrNull());
      }
      return result;
    } catch (RefusedSql e) {
      steps++;
      return fail(e.failure());
    } catch (SQLException e) {
      return failed(e);
    } catch (Database.Disturbed e) {
      return failed(e.failure());
    } catch (DatabaseBroken e) {
      throw e;
    } catch (OutOfMemoryError e) {
      throw disturbed(FailureKind.EXHAUSTED, e);
    } catch (RuntimeException | StackOverflowError e) {
      // A value that cannot be sent, or a driver that stumbles: the same on all replicas.
      steps++;
      return fail(stumbled(e));
    }
  }

  /** What a client is told when its statement brings an engine's driver down. */
  static SqlFailure stumbled(Throwable e) {
    return new SqlFailure("XX000", 0, "the statement cannot be done: " + e);
  }

  private StepResult failed(SQLException e) throws Disturbed {
    FailureKind kind = kindOf(e);
    if (kind == FailureKind.FATAL) {
      throw new DatabaseBroken("the database failed", e);
    } else if (kind == FailureKind.LOCKED
        || kind == FailureKind.CANCELLED
        || kind == FailureKind.EXHAUSTED) {
      throw disturbed(kind, e);
    }
    steps++;
    return fail(failureOf(e));
  }

  private Disturbed disturbed(FailureKind kind, Throwable why) {
    failed = true;

    return new Disturbed(kind, String.valueOf(why.getMessage()));
  }

  private FailureKind kindOf(SQLException e) {
    return database.engine().kindOf(e);
  }

  private SqlFailure failureOf(SQLException e) {
    return failureOf(database, e);
  }

  static SqlFailure failureOf(Database database, SQLException e) {
    String state = e.getSQLState() == null ? "HY000" : e.getSQLState();
    return database.engine().kindOf(e) == FailureKind.CONFLICT
        ? SqlFailure.conflict()
        : new SqlFailure(state, e.getErrorCode(), String.valueOf(e.getMessage()));
  }

  private StepResult fail(SqlFailure failure) {
    failed = true;

    return new StepResult.Failed(failure);
  }

  private StepResult attempt(SqlStep step) throws SQLException, RefusedSql, Disturbed {
    if (step instanceof SqlStep.Savepoint savepoint) {
      return savepoint(savepoint);
    }
    if (failed) {
      return new StepResult.Failed(
          "25P02", "the transaction has failed and must be rolled back before anything else");
    }
    if (step instanceof SqlStep.Checked checked) {
      String request = Export.requestOf(step);
      return request == null ? runner.run(schema, checked, steps) : export.answer(request);
    }
    if (step instanceof SqlStep.Execute || step instanceof SqlStep.Batch) {
      throw Refusals.of("08P01", "the statement lacks its clock and its limit on rows");
    }
    if (step instanceof SqlStep.UseSchema use) {
      database.checkSchema(use.schema());
      transaction.useSchema(use.schema());
      schema = use.schema();
      return counted(0);
    }

    return new StepResult.Described(
        Descriptions.of(database, transaction, schema, ((SqlStep.Describe) step).sql()));
  }

  private static StepResult counted(long rows) {
    return new StepResult.Done(SqlResult.ofCount(rows), Ordering.NONE);
  }

  private StepResult savepoint(SqlStep.Savepoint savepoint) throws SQLException, RefusedSql {
    boolean back = savepoint.action() == SqlStep.Savepoint.Action.ROLL_BACK_TO;
    if (failed && !back) {
      return new StepResult.Failed(
          "25P02", "the transaction has failed and must be rolled back before anything else");
    }
    if (savepoint.action() == SqlStep.Savepoint.Action.SET) {
      transaction.savepoint(savepoint.name());
      savepoints.add(savepoint.name());
      return counted(0);
    }
    int at = savepoints.lastIndexOf(savepoint.name());
    if (at < 0) {
      throw Refusals.of("3B001", "there is no savepoint " + savepoint.name());
    }
    if (back) {
      transaction.rollbackTo(savepoint.name());

      failed = false;
    } else {
      transaction.release(savepoint.name());
    }
    savepoints.subList(back ? at + 1 : at, savepoints.size()).clear();
    return counted(0);
  }
}
