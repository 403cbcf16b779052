package dev.lockstep.sql.server;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Executes the statements of a transaction that only reads, outside any committee. One thread at a
 * time.
 */
@NullMarked
record StepRunner(
    Database database, EngineTransaction transaction, Plan.Circumstances circumstances) {
  private static final long SEQUENCE_LOCK_SECONDS = 4;

  /** Executes the transaction's step with this index. */
  StepResult run(String schema, SqlStep.Checked checked, int index)
      throws SQLException, RefusedSql, TransactionRun.Disturbed {
    AnalyzedStep step = AnalyzedStep.byText(database, schema, checked);
    StepChecks.check(step, true);
    if (step.has(Trait.SESSION)) {
      throw Refusals.of(
          SqlFailure.NEEDS_COMMITTEE,
          "advisory locks within a statement, notifications, currval and SKIP LOCKED need a transaction that is not read-only at its default level");
    }
    if (step.has(Trait.TIME, Trait.CHANCE, Trait.CODE)) {
      transaction
          .control()
          .setContext(
              Math.max(circumstances.timestampMicros(), clock(checked)),
              seed(circumstances.seed(), index));
    }
    if (step.mayTakeLong()) {
      transaction.control().planForValues();
    }
    Execution execution =
        new Execution(database, transaction, step, SessionScope.settingsOf(schema));
    return step.has(Trait.READS_SEQUENCE) ? atSequences(execution) : execution.read();
  }

  /** The seed of a step. */
  static long seed(long ofTransaction, int index) {
    return ofTransaction ^ (index + 1) * 0x9E3779B97F4A7C15L;
  }

  /** Within the years that engines can write. */
  private static long clock(SqlStep.Checked checked) {
    return Math.min(checked.clockMicros(), TimeUnit.DAYS.toMicros(8000 * 365L));
  }

  /** Executes a query while the engine's sequences are this transaction's alone. */
  private StepResult atSequences(Execution execution)
      throws SQLException, RefusedSql, TransactionRun.Disturbed {
    try {
      if (!database.sequenceLock().tryLock(SEQUENCE_LOCK_SECONDS, TimeUnit.SECONDS)) {
        throw new TransactionRun.Disturbed(Engine.FailureKind.LOCKED, "the sequences are in use");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransactionRun.Disturbed(Engine.FailureKind.CANCELLED, "interrupted");
    }
    try {
      transaction.control().position(database.sequences().states());
      return execution.read();
    } finally {
      database.sequenceLock().unlock();
    }
  }
}
