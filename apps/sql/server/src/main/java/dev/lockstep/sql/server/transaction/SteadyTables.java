package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.statement.StatementEffect;
import dev.lockstep.sql.server.transaction.StatementRun.Attempt;
import dev.lockstep.sql.server.transaction.WorkspaceTask.Waiting;
import java.sql.SQLException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps the schema and the tables as they are for a statement that the order may execute again. */
@NullMarked
final class SteadyTables {
  private final StatementRun run;

  /** See {@link StatementEffect#steady}. */
  private Set<String> steady = Set.of();

  /** The commits that the statement has certainly seen. */
  private long seen;

  SteadyTables(StatementRun run) {
    this.run = run;
  }

  /** Empty unless {@link #holdsSteady} was called. */
  Set<String> tables() {
    return steady;
  }

  /** Only a first try shows which tables the statement reads; see {@link #holdsSteady}. */
  @Nullable Reply steadily(boolean defines, Attempt attempt) throws SQLException {
    while (true) {
      Set<String> locked = steady;
      PostgresWorkspace engine = run.begin();
      Reply reply =
          run.undoing(() -> {
            run.task.stoppable(
                engine,
                Waiting.FOR_TABLES,
                () -> {
                  engine.lockSchema(defines);
                  engine.lockForWriting(run.task.outgrown);
                  engine.lock(locked);
                  return true;
                });
            seen = run.settled();
            return attempt.run();
          });
      if (!(reply != null && reply.result() instanceof StepResult.Wrote)) {
        run.workspace.undoStatement();
      }
      if (reply != null
          || locked.containsAll(steady)
          || run.task.stop() != WorkspaceTask.Stop.NONE) {
        return reply;
      }
    }
  }

  /**
   * Locks the tables that it has used. False if the master has to run it again, because it has
   * missed a commit.
   */
  boolean holdsSteady(PostgresWorkspace engine) throws SQLException, RefusedSql {
    Set<String> used = new TreeSet<>(engine.tables());
    used.retainAll(
        run.database.tables().stream()
            .map(table -> run.database.workspaces().root(table.qualified()))
            .collect(Collectors.toSet()));
    run.task.stoppable(
        engine,
        Waiting.FOR_TABLES,
        () -> {
          engine.lock(used);
          return true;
        });
    steady = used;
    run.settled();
    return run.turn != Turn.LEAD
        || run.header.isPinned()
        || (run.task.stop() == WorkspaceTask.Stop.NONE
            && !run.database.history().hasWrittenSince(used, seen));
  }
}
