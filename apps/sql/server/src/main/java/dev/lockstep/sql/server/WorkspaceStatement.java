package dev.lockstep.sql.server;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.CommitteeMessage.Header;
import dev.lockstep.sql.message.CommitteeMessage.Reply;
import dev.lockstep.sql.message.CommitteeMessage.Run;
import dev.lockstep.sql.message.CommitteeMessage.State;
import dev.lockstep.sql.message.CommitteeMessage.Turn;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.SequenceState;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link Call} in a workspace. Afterwards the workspace has its effect, or is as it was.
 */
@NullMarked
final class WorkspaceStatement {

  private static final long SEQUENCE_POLL_MILLIS = 20;

  private final Database database;
  private final WorkspaceHost host;
  private final Workspace workspace;
  private final WorkspaceTask task;
  private final Header header;
  private final Run run;
  private final Call call;
  private final List<StepResult> results = new ArrayList<>();
  private final long overlapMark;
  private long version;
  private Drawn drawn = Drawn.NONE;
  private boolean readsCommitted;

  /** Then its statements run one by one, to find out which fails. */
  private boolean hasBatchFailed;

  /** The tables that it has written, if those rows were too many. */
  private Set<String> outgrown = Set.of();

  /**
   * @param version that the replica has now, or at which the run is pinned
   */
  WorkspaceStatement(
      Database database,
      WorkspaceHost host,
      Workspace workspace,
      WorkspaceTask task,
      long version) {
    this.database = database;
    this.host = host;
    this.workspace = workspace;
    this.task = task;
    header = task.request.header();
    run = (Run) task.request.work();
    call = run.call();
    this.version = version;
    overlapMark = host.overlaps().mark();
  }

  /** Null if it has to be run again. */
  @Nullable Reply run() throws SQLException {
    try {
      database.checkSchema(call.schema());
      if (!(call.step() instanceof SqlStep.Checked checked)) {
        return reply(Immediate.NOTHING_DONE, Notes.NONE);
      }
      AnalyzedStep step = AnalyzedStep.byText(database, call.schema(), checked);
      StepChecks.check(
          step,
          header.isReadOnly() ? TransactionRun.Role.READ_ONLY : TransactionRun.Role.SPECULATIVE);
      if (step.has(Trait.LOCKS_TABLE)
          && (step.batch() || header.isolation() != Isolation.READ_COMMITTED)) {
        throw new RefusedSql(
            "0A000",
            "LOCK TABLE needs READ COMMITTED and a statement of its own, because a snapshot would be older than the lock");
      }
      // A statement that reads only the rows that it writes gains nothing from a snapshot.
      readsCommitted =
          header.isolation() == Isolation.READ_COMMITTED
              || (header.isAlone()
                  && header.isolation() == Isolation.SNAPSHOT
                  && step.mode() == Analysis.Mode.DIRECT);
      if (step.has(Trait.RECALLS) && !call.answers().containsKey(Call.DRAWN)) {
        return reply(Immediate.NOTHING_DONE, Notes.asking(Call.DRAWN));
      }
      Reply reply =
          !step.has(Trait.DRAWS, Trait.SETS_SEQUENCE, Trait.READS_SEQUENCE, Trait.RECALLS)
              ? execute(step, checked, null, Map.of())
              : step.isCounted() && workspace.sequences().isEmpty()
                  ? counted(step, checked)
                  : atSequences(step, checked);
      return reply == null || outgrown.isEmpty() ? reply : withTablesLocked(step, checked, reply);
    } catch (RefusedSql e) {
      return reply(new StepResult.Failed(e.failure()), Notes.NONE);
    }
  }

  /**
   * The lease into which its transaction now moves obeys no locks, so their holders must end first.
   */
  private @Nullable Reply withTablesLocked(
      AnalyzedStep step, SqlStep.Checked checked, Reply tooLarge) throws SQLException {
    PostgresWorkspace engine =
        workspace.begin(call.schema(), readsCommitted, task.request.from().savepoints());
    engine.enter(call.schema(), PostgresWorkspace.Context.waiting(call.lockMillis()));
    task.begin(engine, false);
    try {
      try {
        engine.lock(outgrown);
      } finally {
        task.end();
      }
    } catch (SQLException e) {
      requireWorking(e);
      workspace.undoStatement();
      results.clear();
      return failed(step, checked, engine, Map.of(), e);
    }
    if (run.turn() != Turn.LEAD) {
      workspace.undoStatement();
    }
    return tooLarge;
  }

  private Reply tooLarge(AnalyzedStep step, SqlStep.Checked checked, PostgresWorkspace engine) {
    outgrown = engine.written();
    results.clear();
    return failed(step, StepRunner.tooLarge(checked.rowBytesMax()).failureOrNull());
  }

  private @Nullable Reply counted(AnalyzedStep step, SqlStep.Checked checked)
      throws SQLException, RefusedSql {
    Sequences sequences = database.sequences();
    List<String> names =
        step.analyses().stream()
            .flatMap(each -> Objects.requireNonNull(each.numbered()).ids().stream())
            .toList();
    List<String> sources = names.stream().map(sequences::source).toList();
    List<DrawnId> given =
        checked.step() instanceof SqlStep.Batch batch
            ? batch.ids()
            : ((SqlStep.Execute) checked.step()).ids();
    if (!given.stream().map(DrawnId::source).toList().equals(sources)) {
      return reply(new StepResult.NeedsIds(sources), Notes.NONE);
    }
    List<Long> ids = new ArrayList<>();
    Map<String, Long> last = new HashMap<>();
    for (int i = 0; i < given.size(); i++) {
      ids.add(sequences.value(sources.get(i), given.get(i).value()));
      last.put(names.get(i), ids.get(i));
    }
    drawn = new Drawn(last, names.isEmpty() ? "" : names.get(names.size() - 1));
    return execute(step, checked, ids, Map.of());
  }

  /**
   * All transactions share the engine's sequences, so their statements take turns. One that meets a
   * lock waits for it out of turn, and is then run again.
   */
  private @Nullable Reply atSequences(AnalyzedStep step, SqlStep.Checked checked)
      throws SQLException, RefusedSql {
    List<DrawnRange> ranges =
        checked.ranges().stream()
            .filter(range -> database.sequences().sequenceOf(range.source()) != null)
            .toList();
    Map<String, SequenceState> before =
        SequenceUse.positions(database.sequences(), ranges, workspace.sequences());
    if (step.has(Trait.RECALLS)) {
      // Setting a sequence to its last value would change currval.
      before.replaceAll((name, state) ->
          state.next() == null ? state : state.at(Objects.requireNonNull(state.next()), false));
    }
    if (!awaitSequences()) {
      return null;
    }
    Reply reply;
    try {
      reply = execute(step, checked, null, before);
    } finally {
      database.sequenceLock().unlock();
    }
    if (reply == null || reply.state() != State.BLOCKED || run.turn() != Turn.LEAD) {
      return reply;
    }
    task.reset(WorkspaceTask.Stop.BLOCKED);
    results.clear();
    reply = execute(step, checked, null, Map.of());
    if (reply != null && reply.result() instanceof StepResult.Wrote) {
      workspace.undoStatement();
    }
    SqlFailure failure = reply == null ? null : reply.result().failureOrNull();
    return failure != null && Set.of("40P01", "55P03").contains(failure.sqlState()) ? reply : null;
  }

  private boolean awaitSequences() {
    try {
      while (task.stop() == WorkspaceTask.Stop.NONE) {
        if (database.sequenceLock().tryLock(SEQUENCE_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /**
   * @param before where the engine's sequences are set; empty if the step does not use them
   */
  private @Nullable Reply execute(
      AnalyzedStep step,
      SqlStep.Checked checked,
      @Nullable List<Long> ids,
      Map<String, SequenceState> before)
      throws SQLException {
    Map<String, String> settings = SessionScope.settingsOf(call.schema());
    boolean varies = step.has(Trait.TIME, Trait.CHANCE, Trait.CODE, Trait.SESSION) || call.isLast();
    int room = Math.max(0, Math.min(Certificate.BYTES_MAX, checked.rowBytesMax()));
    PostgresWorkspace engine =
        workspace.begin(call.schema(), readsCommitted, task.request.from().savepoints());
    Execution execution = new Execution(database, engine.transaction(), step, settings);
    engine.enter(
        call.schema(),
        new PostgresWorkspace.Context(
            settings,
            call.lockMillis(),
            header.timeMicros(),
            varies ? StepRunner.seed(header.seed(), call.index()) : 0,
            call.answers(),
            step.onlyReads() && step.needsVouchers()));
    boolean together =
        step.batch() && step.statements().size() > 1 && before.isEmpty() && !hasBatchFailed;
    String then = isFollowedByNothing(step) && before.isEmpty() ? workspace.savepointAhead() : "";
    try {
      if (step.has(Trait.RECALLS) && !before.isEmpty()) {
        engine.recall(within(call.drawn().then(host.drawnInLease()), before));
      }
      engine.transaction().control().position(before);
      task.begin(engine, !before.isEmpty());
      try {
        together = together && execution.reportedTogether(engine, ids, results);
        if (!together) {
          execution.reported(ids, then, results);
        }
        if (call.isLast() && database.workspaces().defers()) {
          engine.checkDeferred();
        }
      } finally {
        task.end();
      }
      PostgresWorkspace.Trace trace = engine.trace(step.has(Trait.CODE));
      trace.rows().locks().addAll(execution.locks());
      Reply request = accountOrNull(step, checked, engine, before, trace.rows());
      if (request != null) {
        workspace.undoStatement();
        return request;
      }
      int count = workspace.count();
      Reply reply = done(step, checked, engine, trace, settings, room);
      if (!then.isEmpty() && workspace.count() > count) {
        workspace.onSavepointAhead();
      }
      return reply;
    } catch (SQLException e) {
      requireWorking(e);
      workspace.undoStatement();
      if (together
          && database.engine().kindOf(e) == Engine.FailureKind.STATEMENT
          && !PostgresWorkspace.isTooLarge(e)) {
        hasBatchFailed = true;
        results.clear();
        return execute(step, checked, ids, before);
      }
      return failed(step, checked, engine, before, e);
    } catch (RefusedSql e) {
      workspace.undoStatement();
      return failed(step, e.failure());
    }
  }

  /**
   * Whether the step has an effect if it succeeds, and that is complete when its one statement
   * returns.
   */
  private boolean isFollowedByNothing(AnalyzedStep step) {
    return !step.batch()
        && !step.onlyReads()
        && !step.has(Trait.CODE)
        && !call.isLast()
        && !step.statements().get(0).keys().wanted();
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

  private void requireWorking(SQLException failure) {
    if (database.engine().kindOf(failure) == Engine.FailureKind.FATAL) {
      throw new DatabaseBroken("the database failed", failure);
    }
  }

  /** Asks for values if the step has drawn more than were reserved. */
  private @Nullable Reply accountOrNull(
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
            database.sequences(),
            step,
            checked.ranges(),
            workspace.sequences().keySet(),
            before,
            after,
            changes);
    if (!needed.isEmpty()) {
      return reply(new StepResult.NeedsRanges(needed), Notes.NONE);
    }
    after
        .entrySet()
        .removeIf(
            each -> each.getValue().equals(before.get(each.getKey())) || !each.getValue().called());
    drawn = engine.drawn(after.keySet());
    drawn = step.has(Trait.DRAWS) ? drawn : new Drawn(drawn.values(), "");
    return null;
  }

  private @Nullable Reply done(
      AnalyzedStep step,
      SqlStep.Checked checked,
      PostgresWorkspace engine,
      PostgresWorkspace.Trace trace,
      Map<String, String> settings,
      int room)
      throws SQLException {
    RowChanges rows = trace.rows();
    List<SequenceMove> moves =
        header.leavesSequences() && !header.isAlone() ? SequenceUse.takeMoves(rows) : List.of();
    boolean writes =
        !rows.tables().isEmpty() || !rows.sequences().isEmpty() || !trace.notifications().isEmpty();
    boolean hasEffect =
        writes
            || !step.onlyReads()
            || step.has(Trait.SESSION)
            || (call.isLast() && workspace.count() > 0);
    boolean isSerializable = header.isolation() == Isolation.SERIALIZABLE;
    // The version comes first: a commit that it counts has been marked as an overlap by then.
    chooseVersion();
    if (hasEffect
        && host.overlaps().anySince(overlapMark)
        && host.overlaps().meet(overlapMark, engine.tables())) {
      workspace.undoStatement();
      return null;
    }
    Set<Notes.Flag> flags = flags(step);
    boolean defers = !call.isLast() && database.workspaces().defers();
    if (writes || (!rows.locks().isEmpty() && !header.isAlone())) {
      flags.add(Notes.Flag.PUBLISHES);
    }
    if (defers && hasEffect) {
      flags.add(Notes.Flag.DEFERS);
    }
    Notes notes =
        new Notes(
            flags,
            "",
            trace.lockCalls(),
            drawn,
            trace.statements(),
            !isSerializable
                ? List.of()
                : step.has(Trait.CATCHES)
                    ? List.of(Notes.ALL_TABLES)
                    : List.copyOf(engine.tables()),
            moves);
    StepResult result = step.batch() ? new StepResult.Batch(results) : results.get(0);
    if (!hasEffect) {
      return reply(result, notes);
    }

    StatementEffect effect =
        new StatementEffect(
            header.isPinned() ? header.snapshot() : version,
            header.isolation() == Isolation.SNAPSHOT && !readsCommitted,
            !defers,
            !settings.isEmpty() && database.workspaces().hasUnstableChecks(),
            step.lastingStatement(),
            rows.tables().stream().map(database.workspaces()::root).collect(Collectors.toSet()),
            rows,
            trace.notifications().stream()
                .map(each -> new Notification(each.channel(), each.payload(), header.origin()))
                .toList());
    byte[] encoded = effect.encode();
    if (encoded.length > room || database.history().missesEarlierHolder(effect)) {
      workspace.undoStatement();
      results.clear();
      return encoded.length > room
          ? tooLarge(step, checked, engine)
          : failed(step, SqlFailure.conflict());
    }
    workspace.add(encoded, rows.sequences(), false);
    return reply(
        new StepResult.Wrote(
            result, ResultHash.digest(encoded), StepResult.Wrote.Carry.ALWAYS, encoded),
        notes);
  }

  /**
   * The master's locks hold from the end of its statement on, and the others must see all that it
   * may have seen. Only a statement that has taken a snapshot of its own counts from its start.
   */
  private void chooseVersion() {
    if (run.turn() == Turn.LEAD && (readsCommitted || header.isPinned())) {
      version = host.version();
    }
  }

  private static Set<Notes.Flag> flags(AnalyzedStep step) {
    return step.has(Trait.SKIPS) ? EnumSet.of(Notes.Flag.SKIPS) : EnumSet.noneOf(Notes.Flag.class);
  }

  private @Nullable Reply failed(
      AnalyzedStep step,
      SqlStep.Checked checked,
      PostgresWorkspace engine,
      Map<String, SequenceState> before,
      SQLException e)
      throws SQLException {
    Engine.FailureKind kind = database.engine().kindOf(e);
    String question = PostgresWorkspace.question(e);
    if (kind == Engine.FailureKind.CANCELLED && task.stop() != WorkspaceTask.Stop.TOO_LARGE) {
      return task.stop() == WorkspaceTask.Stop.BLOCKED
          ? Reply.of(task.request, State.BLOCKED)
          : null;
    } else if (PostgresWorkspace.isTooLarge(e)
        || (kind == Engine.FailureKind.CANCELLED && !engine.written().isEmpty())) {
      return tooLarge(step, checked, engine);
    } else if (kind == Engine.FailureKind.CANCELLED || kind == Engine.FailureKind.EXHAUSTED) {
      return failed(
          step,
          new SqlFailure(
              SqlFailure.OUT_OF_MEMORY,
              0,
              "the statement takes more memory than a replica has for it; do it in parts"));
    } else if (!question.isEmpty()) {
      return reply(Immediate.NOTHING_DONE, Notes.asking(question));
    } else if (kind != Engine.FailureKind.STATEMENT) {
      return failed(
          step,
          "40001".equals(e.getSQLState())
              ? SqlFailure.conflict()
              : new SqlFailure(String.valueOf(e.getSQLState()), 0, String.valueOf(e.getMessage())));
    }
    // It may have failed on a value that was not reserved for it.
    Reply request = accountOrNull(step, checked, engine, before, new RowChanges());
    return request != null ? request : failed(step, TransactionRun.failureOf(database, e));
  }

  private Reply failed(AnalyzedStep step, SqlFailure failure) {
    chooseVersion();
    StepResult result = new StepResult.Failed(failure);
    if (step.batch()) {
      // A deferred constraint fails after the last statement.
      results
          .subList(
              Math.max(0, Math.min(results.size(), step.statements().size() - 1)), results.size())
          .clear();
      results.add(result);
      result = new StepResult.Batch(results);
    }
    // The engine has forgotten which tables it has read.
    return reply(
        result,
        new Notes(
            flags(step),
            "",
            List.of(),
            Drawn.NONE,
            List.of(),
            header.isolation() == Isolation.SERIALIZABLE ? List.of(Notes.ALL_TABLES) : List.of(),
            List.of()));
  }

  private Reply reply(StepResult result, Notes notes) {
    return Reply.of(task.request, State.DONE, version, result, notes);
  }
}
