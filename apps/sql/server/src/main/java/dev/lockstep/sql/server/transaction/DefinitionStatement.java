package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Definitions;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.transaction.StatementRun.Attempt;
import dev.lockstep.sql.server.transaction.WorkspaceTask.Waiting;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs DDL or {@code TRUNCATE} in a workspace. */
@NullMarked
final class DefinitionStatement {
  private final StatementRun run;
  private final SteadyTables steady;
  private final StatementSequences sequences;
  private final StatementOutcome outcome;

  /** Whether it has turned out to need the positions of all sequences. */
  private boolean needsPositions;

  DefinitionStatement(StatementRun run) {
    this.run = run;
    steady = new SteadyTables(run);
    sequences = new StatementSequences(run);
    outcome = new StatementOutcome(run, steady, sequences);
  }

  /** Null if it has to be run again. */
  @Nullable Reply run(AnalyzedStep step) throws SQLException, RefusedSql {
    if (!run.task.mayDefine) {
      throw Refusals.of("42501", "this client lacks the right define; see 'lockstep grant'");
    }
    run.readsCommitted = !run.header.isPinned();
    LoggedStatement statement =
        LoggedStatement.of(
            LoggedStatement.Kind.DEFINITION,
            run.call.schema(),
            step.statements().getFirst().sql(),
            run.circumstances());
    String text = step.analyses().getFirst().plain().sql();
    boolean copiesRows = !Definitions.withoutRows(text).equals(text);
    boolean mayDepend = run.database.analyzer().definitions().mayDependOnPositions(text);
    Attempt attempt =
        () -> {
          boolean mayStepBack = run.turn == Turn.LEAD && !run.schema.isChanged() && !copiesRows;
          Reply reply =
              define(step, statement, copiesRows, mayStepBack ? Way.IMPATIENT : Way.PLAIN);
          if (mayStepBack) {
            run.task.reset(WorkspaceTask.Stop.BLOCKED);
            reply =
                reply != null && reply.state() == State.BLOCKED
                    ? define(step, statement, copiesRows, Way.SCHEMA_LAST)
                    : reply;
          }
          SqlFailure failure = reply == null ? null : reply.result().failureOrNull();
          // A sequence is out of its new bounds only if it stands where the group has it.
          return needsPositions
                  || (mayDepend && failure != null && failure.sqlState().equals("22023"))
              ? sequences.atSequences(positioned ->
                  define(step, statement, copiesRows, positioned ? Way.POSITIONED : Way.PLAIN))
              : reply;
        };
    return copiesRows ? steady.steadily(true, attempt) : attempt.run();
  }

  /** How a definition is run. */
  private enum Way {
    /** It locks the schema, and then waits for its tables. */
    PLAIN,
    /** It waits only briefly for its tables, whose users may want to change the schema too. */
    IMPATIENT,
    /** It waits for its tables, and is run again unless the schema is free then. */
    SCHEMA_LAST,
    /** It has the engine's sequences to itself, and sets them. */
    POSITIONED
  }

  /**
   * Returns null and sets {@link #needsPositions} if it turns out to need the positions of all
   * sequences.
   */
  private @Nullable Reply define(
      AnalyzedStep step, LoggedStatement statement, boolean copiesRows, Way way)
      throws SQLException {
    boolean positioned = way == Way.POSITIONED;
    PostgresWorkspace engine = run.begin();
    Waiting waiting = positioned ? Waiting.FOR_TABLES_IN_TURN : Waiting.FOR_TABLES;
    return run.undoing(() -> {
      if (way != Way.SCHEMA_LAST) {
        run.task.stoppable(
            engine,
            waiting,
            () -> {
              engine.lockSchema(true);
              return true;
            });
      }
      if (run.header.isPinned()
          && run.database.history().hasDefinitionSince(run.header.snapshot())) {
        // Queries of the catalogue would show an earlier schema than the engine uses.
        run.workspace.undoStatement();
        return run.failed(SqlFailure.conflict());
      }
      WorkspaceSchema after =
          run.task.stoppable(
              engine,
              way == Way.IMPATIENT ? Waiting.HOLDS_OTHERS_UP : waiting,
              () ->
                  run.schema.after(
                      statement,
                      engine,
                      run.call.lockMillis(),
                      positioned ? run.schema.positions() : run.schema.own()));
      boolean lacksPositions = !positioned && after.hasTakenOverSince(run.schema);
      needsPositions |= lacksPositions;
      if ((way == Way.SCHEMA_LAST && !engine.lockSchemaIfFree())
          || lacksPositions
          || (copiesRows && !steady.holdsSteady(engine))) {
        run.workspace.undoStatement();
        return null;
      }
      run.results.add(StepResult.NOTHING_DONE);
      return outcome.done(
          step,
          engine,
          PostgresWorkspace.Trace.of(new RowChanges(), Set.of()),
          statement,
          after,
          false);
    });
  }
}
