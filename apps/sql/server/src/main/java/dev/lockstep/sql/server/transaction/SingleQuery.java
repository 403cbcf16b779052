package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import dev.lockstep.sql.server.statement.Execution;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers a {@link Turn#QUERY}, in one round trip to the engine if it needs no settings, time or
 * chance.
 */
@NullMarked
final class SingleQuery {
  private SingleQuery() {}

  /**
   * Null if it has to be run again.
   *
   * @param version that the replica has now
   */
  static @Nullable Reply run(
      Database database, WorkspaceHost host, WorkspaceTask task, long version) throws SQLException {
    Request request = task.request;
    Call call = ((Run) request.work()).call();
    try {
      database.checkSchema(call.schema());
      if (call.step() instanceof SqlStep.Checked checked
          && checked.step() instanceof SqlStep.Execute
          && !request.header().isPinned()) {
        AnalyzedStep step = AnalyzedStep.byText(database, call.schema(), checked);
        if (step.onlyReads()
            && !step.has(Trait.CODE, Trait.SESSION, Trait.READS_SEQUENCE, Trait.CATALOG)) {
          StepResult result = execute(database, task, call.schema(), step);
          int beyond = (int) Math.min(Integer.MAX_VALUE, host.versionAtMost() - version);
          return new Reply(
              State.DONE,
              new SessionMessage.Answer(
                  request.header().transaction(), request.attempt(), beyond, version, result),
              Notes.NONE,
              Endorsement.NONE);
        }
      }
      return Reply.of(request, State.GONE);
    } catch (RefusedSql e) {
      // The client finds out why in the usual way.
    } catch (Database.Disturbed e) {
      if (task.stop() == WorkspaceTask.Stop.INTERRUPTED) {
        return null;
      }
    } catch (SQLException e) {
      if (database.engine().kindOf(e) == Engine.FailureKind.FATAL) {
        throw e;
      } else if (task.stop() == WorkspaceTask.Stop.INTERRUPTED) {
        return null;
      }
    }
    return Reply.of(request, State.BLOCKED);
  }

  private static StepResult execute(
      Database database, WorkspaceTask task, String schema, AnalyzedStep step)
      throws SQLException, RefusedSql {
    Header header = task.request.header();
    Map<String, String> settings = SessionScope.settingsOf(schema);
    List<StepResult> results = new ArrayList<>();
    PostgresWorkspace engine = database.workspaces().open(schema, false);
    try {
      if (settings.isEmpty() && !step.has(Trait.TIME, Trait.CHANCE) && !step.mayTakeLong()) {
        engine.skipTransaction();
      } else {
        engine.enter(
            schema,
            new PostgresWorkspace.Context(
                settings,
                0,
                header.timeMicros(),
                StatementRun.seed(header.seed(), 0),
                Map.of(),
                step.mayTakeLong(),
                false));
      }
      task.begin(engine, WorkspaceTask.Waiting.PLAIN);
      new Execution(database, engine.transaction(), step, settings).reported(null, "", results);
      return results.get(0);
    } finally {
      task.end();
      engine.rollback();
    }
  }
}
