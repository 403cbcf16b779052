package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gives one statement the values of sequences, and accounts for those that it has drawn. */
@NullMarked
final class StatementSequences {
  private static final long SEQUENCE_POLL_MILLIS = 20;

  private final StatementRun run;
  private Drawn drawn = Drawn.NONE;

  /** The tables that it writes, as far as its text and its runs have shown them. */
  private final Set<String> written = new HashSet<>();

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
    List<DrawnId> given = ids(checked);
    if (!given.stream().map(DrawnId::source).toList().equals(sources)) {
      return null;
    }
    List<Long> ids = new ArrayList<>();
    Map<String, Long> last = new HashMap<>();
    for (int i = 0; i < given.size(); i++) {
      if (!run.database.sequences().isCurrent(run.schema.sharedName(names.get(i)), given.get(i))) {
        return null;
      }
      ids.add(run.database.sequences().value(sources.get(i), given.get(i).value()));
      last.put(names.get(i), ids.get(i));
    }
    drawn = new Drawn(last, names.isEmpty() ? "" : names.getLast());
    return ids;
  }

  private static List<DrawnId> ids(SqlStep.Checked checked) {
    return checked.step() instanceof SqlStep.Batch batch
        ? batch.ids()
        : ((SqlStep.Execute) checked.step()).ids();
  }

  Reply askForIds(AnalyzedStep step) {
    return run.reply(new StepResult.NeedsIds(sources(step)), Notes.NONE);
  }

  /**
   * Holds a request for values back until the statement has the locks on its tables, and nobody is
   * changing the sequences, as PostgreSQL does. Any other reply passes.
   */
  @Nullable Reply withLocks(AnalyzedStep step, @Nullable Reply reply) throws SQLException {
    if (reply == null || !reply.result().needsValues()) {
      return reply;
    }
    boolean isCounted = reply.result() instanceof StepResult.NeedsIds;
    Set<String> tables = isCounted ? step.numberedTables() : written;
    Reply locked =
        tables.isEmpty()
            ? reply
            : run.undoing(() -> {
              PostgresWorkspace engine = run.open();
              return run.task.stoppable(
                  engine,
                  Waiting.PLAIN,
                  () -> {
                    engine.lockAsWriter(tables, run.call.lockMillis());
                    return reply;
                  });
            });
    return isCounted
            && reply.equals(locked)
            && run.host.isTaken(step.drawnSequences(), run.workspace)
        ? awaitSchema()
        : locked;
  }

  /** See {@link Sequences#source}. */
  private List<String> sources(AnalyzedStep step) {
    return step.drawnSequences().stream().map(run.schema::source).toList();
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

  /**
   * Asks for values if the step has drawn more than were reserved, or if they were reserved before
   * a transaction ended for whose lock on a table it would have waited.
   */
  @Nullable Reply accountOrNull(
      AnalyzedStep step,
      SqlStep.Checked checked,
      PostgresWorkspace engine,
      Map<String, SequenceState> before,
      RowChanges changes,
      Set<String> tables)
      throws SQLException {
    written.addAll(tables);
    long oldest =
        LongStream.concat(
                ids(checked).stream().mapToLong(DrawnId::position),
                checked.ranges().stream().mapToLong(DrawnRange::position))
            .min()
            .orElse(Long.MAX_VALUE);
    if (oldest != Long.MAX_VALUE && run.database.history().wasAnyClosedSince(oldest)) {
      // A stale key that meets ON CONFLICT DO NOTHING writes no row, but its table is locked.
      written.addAll(engine.lockedAsWriter());
    }
    if (before.isEmpty()) {
      return ids(checked).stream().mapToLong(DrawnId::position).min().stream()
              .anyMatch(this::isOvertaken)
          ? askForIds(step)
          : null;
    }
    Map<String, SequenceState> after = engine.transaction().control().positions(before);
    Map<String, Integer> needed =
        SequenceUse.account(run.schema, step, checked.ranges(), before, after, changes);
    for (DrawnRange range : checked.ranges()) {
      if (isOvertaken(range.position())
          && run.database.sequences().sequenceOf(range.source()) != null) {
        needed.putIfAbsent(range.source(), range.count());
      }
    }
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

  private boolean isOvertaken(long position) {
    return run.database
        .history()
        .wasClosedSince(
            written.stream().map(run.database.workspaces()::root).collect(Collectors.toSet()),
            position);
  }
}
