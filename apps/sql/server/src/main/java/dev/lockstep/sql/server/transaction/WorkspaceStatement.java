package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import dev.lockstep.sql.server.statement.Descriptions;
import dev.lockstep.sql.server.statement.StepChecks;
import dev.lockstep.sql.server.transaction.WorkspaceTask.Waiting;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link Call} in a workspace. Afterwards the workspace has its effect, or is as it was.
 */
@NullMarked
record WorkspaceStatement(StatementRun run) {
  /** Null if it has to be run again. */
  @Nullable Reply execute() throws SQLException {
    String schema = run.call.schema();
    try {
      run.database.checkSchema(schema);
      return switch (run.call.step()) {
        case SqlStep.Checked _ when run.task.exportPage >= 0 -> exported(run.task.exportPage);
        case SqlStep.Checked checked ->
            execute(AnalyzedStep.byText(run.database, schema, checked), checked);
        case SqlStep.Describe describe -> described(describe.sql());
        default -> run.reply(StepResult.NOTHING_DONE, Notes.NONE);
      };
    } catch (RefusedSql e) {
      return run.reply(new StepResult.Failed(e.failure()), Notes.NONE);
    } catch (Database.Disturbed e) {
      return run.failed(e.failure());
    }
  }

  private @Nullable Reply execute(AnalyzedStep step, SqlStep.Checked checked)
      throws SQLException, RefusedSql {
    StepChecks.check(step, run.header.isReadOnly());
    if (run.host.disk().isFull() && (!step.onlyReads() || step.has(Trait.WRITES))) {
      return run.failed(DiskGuard.FULL);
    } else if (step.defines()) {
      return new DefinitionStatement(run).run(step);
    } else if (step.has(Trait.LOCKS_TABLE) && step.batch()) {
      throw Refusals.of("0A000", "LOCK TABLE needs a statement of its own");
    } else if (step.has(Trait.EXECUTES_LATER) && run.header.isAlone()) {
      throw Refusals.of(
          SqlFailure.NEEDS_TRANSACTION, "the function leaves a statement to its session");
    } else if (step.has(Trait.RECALLS) && !run.call.answers().containsKey(Call.DRAWN)) {
      return run.reply(StepResult.NOTHING_DONE, Notes.asking(Call.DRAWN));
    }
    return new RowStatement(run).run(step, checked);
  }

  private @Nullable Reply exported(int page) throws SQLException, RefusedSql {
    if (!run.header.isPinned() || !run.header.isReadOnly()) {
      throw Refusals.of("25000", "an export needs a read-only transaction with one snapshot");
    } else if (run.database.history().hasDefinitionSince(run.header.snapshot())) {
      throw Refusals.of("40001", "the schema has changed during the export; run it again");
    }
    PostgresWorkspace engine = run.begin();
    return run.undoing(() ->
        run.reply(
            run.task.stoppable(engine, Waiting.PLAIN, () -> run.workspace.export().page(page)),
            Notes.NONE));
  }

  private @Nullable Reply described(String sql) throws SQLException {
    PostgresWorkspace engine = run.begin();
    return run.undoing(() -> {
      StepResult result =
          new StepResult.Described(
              run.task.stoppable(
                  engine,
                  Waiting.PLAIN,
                  () ->
                      Descriptions.of(run.database, engine.transaction(), run.call.schema(), sql)));
      run.workspace.undoStatement();
      run.chooseVersion();
      return run.reply(result, Notes.NONE);
    });
  }
}
