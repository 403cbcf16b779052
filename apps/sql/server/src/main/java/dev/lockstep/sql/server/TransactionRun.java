package dev.lockstep.sql.server;

import dev.lockstep.sql.message.DrawnId;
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
 * Does the steps of one transaction, in such a way that all engines behave alike: after a failure
 * nothing is done until the transaction is rolled back, to a savepoint or as a whole. One thread at
 * a time.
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

  /** Where a run stands in relation to the order. */
  enum Role {
    READ_ONLY,
    /** Ahead of the order; its results are the claims of a commit. */
    SPECULATIVE,
    ORDERED
  }

  private final Database database;
  private final EngineTransaction transaction;
  private String schema;
  private final boolean readOnly;

  private final StepRunner runner;

  private final Export export;

  /** Those that are set, oldest first. An engine may remember others, of steps that were undone. */
  private final List<String> savepoints = new ArrayList<>();

  private boolean failed;
  private boolean everFailed;
  private boolean hasFreedLocks;
  private int steps;

  TransactionRun(
      Database database,
      EngineTransaction transaction,
      String schema,
      Plan.Circumstances circumstances,
      Role role) {
    this.database = database;
    this.transaction = transaction;
    this.schema = schema;

    readOnly = role == Role.READ_ONLY;
    runner = new StepRunner(database, transaction, circumstances, role);

    export = new Export(database, transaction, role);
  }

  EngineTransaction transaction() {
    return transaction;
  }

  /** Whether it awaits a rollback. */
  boolean isFailed() {
    return failed;
  }

  /** Whether any step has failed. */
  boolean hasEverFailed() {
    return everFailed;
  }

  /** Whether a step may have changed something. */
  boolean hasChanged() {
    return runner.hasChanged();
  }

  /**
   * Whether a result rests on rows that are not locked and not read from the snapshot: done later,
   * the step may come to something else.
   */
  boolean isUnguarded() {
    return hasFreedLocks || runner.isUnguarded();
  }

  StepRunner runner() {
    return runner;
  }

  String schema() {
    return schema;
  }

  /** Counts a step that replicas have vouched for and that is not executed here. */
  void skip() {
    steps++;
  }

  /** Fails it for good, and frees its locks. */
  void abort() throws SQLException {
    failed = true;
    everFailed = true;
    savepoints.clear();
    transaction.rewind();
  }

  /** Steps done. */
  int steps() {
    return steps;
  }

  /** Takes given values, and asks for them where there are none. */
  static List<Long> givenIds(List<String> sources, List<DrawnId> given) throws RefusedSql {
    if (sources.isEmpty()) {
      return List.of();
    }
    if (given.isEmpty()) {
      return null;
    }
    if (!given.stream().map(DrawnId::source).toList().equals(sources)) {
      throw Refusals.of("22023", "the values that were reserved are not those that are drawn");
    }
    return given.stream().map(DrawnId::value).toList();
  }

  /**
   * Does the next step.
   *
   * @throws Disturbed if a lock or memory was not to be had, or somebody cancelled it
   * @throws DatabaseBroken if the database does not work
   */
  StepResult next(SqlStep step, Ids ids) throws Disturbed {
    try {
      StepResult result = attempt(step, ids);
      if (!result.needsValues()) {
        steps++;
      }
      if (result.failureOrNull() != null) {
        fail(result.failureOrNull());
      }
      return result;
    } catch (RefusedSql e) {
      steps++;
      return fail(e.failure());
    } catch (SQLException e) {
      return failed(e);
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

  /**
   * After the last step: checks constraints that were deferred.
   *
   * @return why it cannot be committed; null if it can
   */
  SqlFailure finish() throws Disturbed {
    try {
      transaction.checkDeferred();
      return null;
    } catch (SQLException e) {
      return failed(e).failureOrNull();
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
    everFailed = true;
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
    everFailed = true;
    return new StepResult.Failed(failure);
  }

  private StepResult attempt(SqlStep step, Ids ids) throws SQLException, RefusedSql, Disturbed {
    if (step instanceof SqlStep.Savepoint savepoint) {
      return savepoint(savepoint);
    }
    if (failed) {
      return new StepResult.Failed(
          "25P02", "the transaction has failed and must be rolled back before anything else");
    }
    if (step instanceof SqlStep.Checked checked) {
      String request = Export.requestOf(step);
      return request == null ? runner.run(schema, checked, steps, ids) : export.answer(request);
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
    if (!readOnly) {
      return new StepResult.Failed("0A000", "questions are asked outside of transactions");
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
      hasFreedLocks = true;
      failed = false;
    } else {
      transaction.release(savepoint.name());
    }
    savepoints.subList(back ? at + 1 : at, savepoints.size()).clear();
    return counted(0);
  }
}
