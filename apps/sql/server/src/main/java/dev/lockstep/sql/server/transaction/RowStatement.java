package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresTransactionControl;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import dev.lockstep.sql.server.statement.Execution;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.transaction.WorkspaceTask.Waiting;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a step that reads, writes or locks rows in a workspace. */
@NullMarked
final class RowStatement {
  private final StatementRun run;
  private final SteadyTables steady;
  private final StatementSequences sequences;
  private final StatementOutcome outcome;

  /** Then its statements run one by one, to find out which fails. */
  private boolean hasBatchFailed;

  /** Whether the engine's sequences have been set for it. */
  private boolean isPositioned;

  RowStatement(StatementRun run) {
    this.run = run;
    steady = new SteadyTables(run);
    sequences = new StatementSequences(run);
    outcome = new StatementOutcome(run, steady, sequences);
  }

  /** Null if it has to be run again. */
  @Nullable Reply run(AnalyzedStep step, SqlStep.Checked checked) throws SQLException, RefusedSql {
    if (step.has(Trait.SKIPS)) {
      run.flags.add(Notes.Flag.SKIPS);
    }
    if (!run.task.outgrown.isEmpty()) {
      return inBulk(checked);
    }
    Reply reply = withSequences(step, checked, false);
    if (reply == null || outcome.outgrown().isEmpty() || step.has(Trait.SESSION)) {
      return reply;
    }
    run.task.outgrown = outcome.outgrown();
    return null;
  }

  /** Has the engine collect its rows in a table. */
  private @Nullable Reply inBulk(SqlStep.Checked checked) throws SQLException, RefusedSql {
    AnalyzedStep step = AnalyzedStep.of(run.database, run.call.schema(), checked);
    if (step.mode() == Analysis.Mode.RECORDED) {
      return withSequences(step, checked, true);
    } else if (!run.readsCommitted && !run.header.isPinned()) {
      // It stands alone, and its snapshot must not be older than its locks.
      run.workspace.undoAll();
      run.readsCommitted = true;
    }
    return steady.steadily(false, () -> withSequences(step, checked, true));
  }

  private @Nullable Reply withSequences(AnalyzedStep step, SqlStep.Checked checked, boolean isBulk)
      throws SQLException, RefusedSql {
    if (!step.has(Trait.DRAWS, Trait.SETS_SEQUENCE, Trait.READS_SEQUENCE, Trait.RECALLS)) {
      return execute(step, checked, isBulk, null, Map.of());
    } else if (step.isCounted() && step.drawnSequences().stream().allMatch(run.schema::isShared)) {
      List<Long> ids = sequences.idsOrNull(step, checked);
      return sequences.withLocks(
          step,
          ids == null ? sequences.askForIds(step) : execute(step, checked, isBulk, ids, Map.of()));
    }
    Map<String, SequenceState> before = sequences.positions(step, checked);
    return sequences.withLocks(
        step,
        sequences.atSequences(positioned ->
            positioned || isPositioned
                ? execute(step, checked, isBulk, null, positioned ? before : Map.of())
                : sequences.awaitSchema()));
  }

  /**
   * @param before where the engine's sequences are set; empty if the step does not use them
   */
  private @Nullable Reply execute(
      AnalyzedStep step,
      SqlStep.Checked checked,
      boolean isBulk,
      @Nullable List<Long> ids,
      Map<String, SequenceState> before)
      throws SQLException {
    run.results.clear();
    Map<String, String> settings = SessionScope.settingsOf(run.call.schema());
    PostgresWorkspace engine = run.begin(context(step, settings, isBulk));
    Execution execution = new Execution(run.database, engine.transaction(), step, settings);
    boolean together =
        step.batch() && step.statements().size() > 1 && before.isEmpty() && !hasBatchFailed;
    String then =
        !isBulk && isFollowedByNothing(step) && before.isEmpty()
            ? run.workspace.savepointAhead()
            : "";
    boolean mayBeLogged =
        isBulk && step.mode() != Analysis.Mode.RECORDED && (ids != null || !step.has(Trait.DRAWS));
    try {
      PostgresTransactionControl.Recording recording;
      PostgresWorkspace.Trace trace;
      run.task.begin(
          engine,
          !before.isEmpty()
              ? Waiting.HOLDS_OTHERS_UP
              : step.has(Trait.LOCKS_TABLE) ? Waiting.FOR_TABLES : Waiting.PLAIN);
      try {
        sequences.position(step, engine, before);
        isPositioned = true;
        together = together && execution.reportedTogether(engine, ids, run.results);
        recording = mayBeLogged ? execution.summed(engine, ids, run.results) : null;
        if (!together && recording == null) {
          execution.reported(ids, then, run.results);
        }
        if (run.call.isLast() && run.database.workspaces().defers()) {
          engine.checkDeferred();
        }
        if (isBulk && recording == null) {
          recording =
              engine.recorded(mayBeLogged && step.mode() == Analysis.Mode.DIRECT ? 0 : run.room());
        }
        trace =
            recording == null
                ? engine.trace(step.has(Trait.CODE))
                : PostgresWorkspace.Trace.of(recording.changes(), recording.tables());
      } finally {
        run.task.end();
      }

      LoggedStatement statement = lastingOrNull(step);
      if (recording != null && !recording.hasRows()) {
        if (!mayBeLogged || !steady.holdsSteady(engine)) {
          run.workspace.undoStatement();
          return mayBeLogged ? null : outcome.tooLarge(engine.written());
        }
        statement =
            new LoggedStatement(
                LoggedStatement.Kind.CHANGE,
                run.call.schema(),
                checked,
                Objects.requireNonNullElse(ids, List.of()),
                run.circumstances(),
                recording.checksum());
      }
      Reply request =
          sequences.accountOrNull(step, checked, engine, before, trace.rows(), trace.tables());
      if (request != null) {
        run.workspace.undoStatement();
        return request;
      }
      int lastCall = run.workspace.lastCall();
      Reply reply =
          outcome.done(
              step, engine, trace, statement, run.schema, recording != null && recording.hasRows());
      if (!then.isEmpty() && run.workspace.lastCall() > lastCall) {
        run.workspace.onSavepointAhead();
      }
      return reply;
    } catch (SQLException e) {
      run.requireWorking(e);
      run.workspace.undoStatement();
      Engine.FailureKind kind = run.kindOf(e);
      if (PostgresWorkspace.isTooLarge(e)
          || (run.task.stop() == WorkspaceTask.Stop.TOO_LARGE && !engine.written().isEmpty())) {

        return outcome.tooLarge(engine.written(e));
      } else if (together && kind == Engine.FailureKind.STATEMENT) {
        hasBatchFailed = true;
        return execute(step, checked, isBulk, ids, before);
      }
      // It may have failed on a value that was not reserved for it.
      Reply request =
          kind == Engine.FailureKind.STATEMENT && PostgresWorkspace.question(e).isEmpty()
              ? sequences.accountOrNull(
                  step, checked, engine, before, new RowChanges(), engine.written(e))
              : null;
      return request != null ? request : run.failed(e);
    } catch (RefusedSql e) {
      run.workspace.undoStatement();
      return run.failed(e.failure());
    }
  }

  private @Nullable LoggedStatement lastingOrNull(AnalyzedStep step) {
    return step.lastingStatement().isEmpty()
        ? null
        : LoggedStatement.of(
            LoggedStatement.Kind.SETTING,
            run.call.schema(),
            step.lastingStatement(),
            run.circumstances());
  }

  private PostgresWorkspace.Context context(
      AnalyzedStep step, Map<String, String> settings, boolean isBulk) {
    boolean varies =
        step.has(Trait.TIME, Trait.CHANCE, Trait.CODE, Trait.SESSION) || run.call.isLast();
    return new PostgresWorkspace.Context(
        settings,
        run.call.lockMillis(),
        run.header.timeMicros(),
        varies ? run.circumstances().seed() : 0,
        run.call.answers(),
        step.onlyReads() && step.mayTakeLong(),
        isBulk);
  }

  /** Whether the step is complete when its one statement returns. */
  private boolean isFollowedByNothing(AnalyzedStep step) {
    return !step.batch()
        && !step.has(Trait.CODE)
        && !run.call.isLast()
        && !step.statements().getFirst().keys().wanted();
  }
}
