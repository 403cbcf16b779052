package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.DrawnId;
import dev.lockstep.sql.reader.release6.message.Ordering;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlResult;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.message.StepResult;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A transaction that is done where it is ordered, by all replicas: it meets nobody, for whoever
 * holds a lock ahead of the order gives way. Service thread only.
 */
final class Immediate {
  static final StepResult NOTHING_DONE = new StepResult.Done(SqlResult.ofCount(0), Ordering.NONE);

  private final Database database;
  private final Speculation speculation;
  private final Numbers numbers;
  private final String schema;
  private final Plan.Circumstances circumstances;
  private boolean changed;
  private Effect effect = Effect.NONE;

  Immediate(
      Database database,
      Speculation speculation,
      Numbers numbers,
      String schema,
      Plan.Circumstances circumstances) {
    this.database = database;
    this.speculation = speculation;
    this.numbers = numbers;
    this.schema = schema;
    this.circumstances = circumstances;
  }

  /** Whether the database is another one. */
  boolean hasChanged() {
    return changed;
  }

  /** What it has committed. */
  Effect effect() {
    return effect;
  }

  /** What the step came to; if it failed, nothing was done. */
  StepResult carryOut(SqlStep step) {
    Runnable undoDrawing = numbers.mark();
    Watch watching = speculation.watch();
    try {
      return attempt(step, false);
    } catch (TransactionRun.Disturbed e) {
      undoDrawing.run();
    } finally {
      watching.close();
    }
    speculation.exclusive();
    try {
      return attempt(step, true);
    } catch (TransactionRun.Disturbed e) {
      throw new DatabaseBroken(
          "a statement has no locks or memory, though nothing of Lockstep is in its way", e);
    } finally {
      speculation.resume();
    }
  }

  private StepResult attempt(SqlStep step, boolean alone) throws TransactionRun.Disturbed {
    EngineTransaction transaction = database.begin(schema, Engine.Patience.SHORT);
    boolean committed = false;
    try {
      TransactionRun run =
          new TransactionRun(
              database, transaction, schema, circumstances, TransactionRun.Role.ORDERED);
      run.runner().allowLockEscalation();
      StepResult result = run.next(step, this::draw);
      SqlFailure late = result.failureOrNull() == null ? run.finish() : null;
      result = late == null ? result : new StepResult.Failed(late);
      if (result.failureOrNull() != null) {
        if (result.failureOrNull().sqlState().equals("40001") && !alone) {
          // Its snapshot is the newest: it can only have met somebody ahead of the order.
          throw new TransactionRun.Disturbed(Engine.FailureKind.CONFLICT, "a deadlock");
        }
        return result;
      }
      committed = true;
      transaction.commit();
      changed = run.hasChanged();
      effect = Effect.of(run.runner());
      return result;
    } catch (SQLException e) {
      if (database.engine().kindOf(e) != Engine.FailureKind.STATEMENT) {
        throw new DatabaseBroken("a transaction cannot be committed", e);
      }
      return new StepResult.Failed(
          e.getSQLState() == null ? "HY000" : e.getSQLState(), String.valueOf(e.getMessage()));
    } finally {
      if (!committed) {
        transaction.rollback();
      }
    }
  }

  private List<Long> draw(List<String> sources, List<DrawnId> given) throws RefusedSql {
    List<Long> values = new ArrayList<>();
    for (String source : sources) {
      values.add(numbers.draw(source));
    }
    return values;
  }
}
