package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.AnalyzedStep;
import dev.lockstep.sql.server.transaction.WorkspaceTask.Waiting;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gives one statement the values of sequences, and accounts for those that it has drawn. */
@NullMarked
final class StatementSequences {
  private static final long SEQUENCE_POLL_MILLIS = 20;

  private final StatementRun run;
  private Drawn drawn = Drawn.NONE;

  StatementSequences(StatementRun run) {
    this.run = run;
  }

  /** What {@code currval} and {@code lastval} give afterwards. */
  Drawn drawn() {
    return drawn;
  }

  interface SequenceAttempt {
    /**
     * @param positioned whether it has the engine's sequences to itself, and is to set them
     */
    @Nullable Reply run(boolean positioned) throws SQLException, RefusedSql;
  }

  /**
   * All transactions share the engine's sequences, so their statements take turns. One that meets a
   * lock waits for it out of turn, and is then run again.
   */
  @Nullable Reply atSequences(SequenceAttempt attempt) throws SQLException, RefusedSql {
    if (!awaitSequences()) {
      return null;
    }
    Reply reply;
    try {
      reply = attempt.run(true);
    } finally {
      run.database.sequenceLock().unlock();
    }
    if (reply == null || reply.state() != State.BLOCKED || run.turn != Turn.LEAD) {
      return reply;
    }
    run.task.reset(WorkspaceTask.Stop.BLOCKED);
    reply = attempt.run(false);
    if (reply != null && reply.result() instanceof StepResult.Wrote) {
      run.workspace.undoStatement();
    }
    SqlFailure failure = reply == null ? null : reply.result().failureOrNull();
    return failure != null && Set.of("40P01", "55P03").contains(failure.sqlState()) ? reply : null;
  }

  private boolean awaitSequences() {
    try {
      while (run.task.stop() == WorkspaceTask.Stop.NONE) {
        if (run.database.sequenceLock().tryLock(SEQUENCE_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Only a transaction that has changed a sequence keeps others from setting it. */
  @Nullable Reply awaitSchema() throws SQLException {
    PostgresWorkspace engine = run.begin();
    return run.undoing(() -> {
      run.task.stoppable(
          engine,
          Waiting.PLAIN,
          () -> {
            engine.lockSchema(false);
            return true;
          });
      run.workspace.undoStatement();
      return null;
    });
  }

  /**
   * The reserved values for a step whose draws were counted. Null if its client has not given a
   * current one for each of {@link #sources}.
   */
  @Nullable List<Long> idsOrNull(AnalyzedStep step, SqlStep.Checked checked) throws RefusedSql {
    List<String> names = step.drawnSequences();
    List<String> sources = sources(step);
    List<DrawnId> given =
        checked.step() instanceof SqlStep.Batch batch
            ? batch.ids()
            : ((SqlStep.Execute) checked.step()).ids();
    if (!given.stream().map(DrawnId::source).toList().equals(sources)) {
      return null;
    }
    List<Long> ids = new ArrayList<>();
    Map<String, Long> last = new HashMap<>();
    for (int i = 0; i < given.size(); i++) {
      if (!run.database.sequences().isCurrent(names.get(i), given.get(i))) {
        return null;
      }
      ids.add(run.database.sequences().value(sources.get(i), given.get(i).value()));
      last.put(names.get(i), ids.get(i));
    }
    drawn = new Drawn(last, names.isEmpty() ? "" : names.getLast());
    return ids;
  }

  /**
   * Asks the client for the values. As in PostgreSQL, they are drawn only once the statement has
   * the lock on its table, and nobody is changing their sequences.
   */
  @Nullable Reply askForIds(AnalyzedStep step) throws SQLException {
    Reply request = run.reply(new StepResult.NeedsIds(sources(step)), Notes.NONE);
    Reply reply =
        step.numberedTables().isEmpty()
            ? request
            : run.undoing(() -> {
              PostgresWorkspace engine = run.open();
              return run.task.stoppable(
                  engine,
                  Waiting.PLAIN,
                  () -> {
                    engine.lockAsWriter(step.numberedTables(), run.call.lockMillis(), true);
                    return request;
                  });
            });
    return request.equals(reply) && run.host.isTaken(step.drawnSequences(), run.workspace)
        ? awaitSchema()
        : reply;
  }

  /** Whether the master still has the locks of {@link #askForIds}, or gets them back at once. */
  boolean hasLocks(AnalyzedStep step) throws SQLException {
    if (run.turn != Turn.LEAD || step.numberedTables().isEmpty()) {
      return true;
    }
    try {
      run.open().lockAsWriter(step.numberedTables(), run.call.lockMillis(), false);
      return true;
    } catch (SQLException e) {
      run.requireWorking(e);
      run.workspace.undoStatement();
      return false;
    }
  }

  /** See {@link Sequences#source}. */
  private List<String> sources(AnalyzedStep step) {
    return step.drawnSequences().stream().map(run.database.sequences()::source).toList();
  }

  /** Where the engine's sequences are set for any other step. */
  Map<String, SequenceState> positions(AnalyzedStep step, SqlStep.Checked checked)
      throws RefusedSql {
    Map<String, SequenceState> before = SequenceUse.positions(run.schema, checked.ranges());
    if (step.has(Trait.RECALLS)) {
      // Setting a sequence to its last value would change currval.
      before.replaceAll((name, state) ->
          state.next() == null ? state : state.at(Objects.requireNonNull(state.next()), false));
    }
    return before;
  }

  /** Sets them. */
  void position(AnalyzedStep step, PostgresWorkspace engine, Map<String, SequenceState> before)
      throws SQLException {
    if (step.has(Trait.RECALLS) && !before.isEmpty()) {
      engine.recall(within(run.call.drawn(), before));
    }
    engine.transaction().control().position(before);
  }

  private static Drawn within(Drawn drawn, Map<String, SequenceState> sequences) {
    Map<String, Long> values = new HashMap<>();
    drawn
        .values()
        .forEach((name, value) -> {
          SequenceState state = sequences.get(name);
          if (state != null && value >= state.min() && value <= state.max()) {
            values.put(name, value);
          }
        });
    return new Drawn(values, drawn.last());
  }

  /** Asks for values if the step has drawn more than were reserved. */
  @Nullable Reply accountOrNull(
      AnalyzedStep step,
      SqlStep.Checked checked,
      PostgresWorkspace engine,
      Map<String, SequenceState> before,
      RowChanges changes)
      throws SQLException {
    if (before.isEmpty()) {
      return null;
    }
    Map<String, SequenceState> after = engine.transaction().control().positions(before);
    Map<String, Integer> needed =
        SequenceUse.account(
            run.database.sequences(),
            step,
            checked.ranges(),
            run.schema.own().keySet(),
            before,
            after,
            changes);
    if (!needed.isEmpty()) {
      return run.reply(new StepResult.NeedsRanges(needed), Notes.NONE);
    }
    after
        .entrySet()
        .removeIf(
            each -> each.getValue().equals(before.get(each.getKey())) || !each.getValue().called());
    drawn = engine.drawn(after.keySet());
    drawn = step.has(Trait.DRAWS) ? drawn : new Drawn(drawn.values(), "");
    return null;
  }
}
