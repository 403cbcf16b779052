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
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.WorkspaceTask.Waiting;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Definitions;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.RowLock;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.engine.TransactionControl;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link Call} in a workspace. Afterwards the workspace has its effect, or is as it was.
 */
@NullMarked
final class WorkspaceStatement {
  private static final long SEQUENCE_POLL_MILLIS = 20;
  private static final long SETTLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** One run of the step. Its reply is null if it has to be run again. */
  private interface Attempt {
    @Nullable Reply run() throws SQLException, RefusedSql;
  }

  private final WorkspaceSchema schema;
  private final Database database;
  private final WorkspaceHost host;
  private final Workspace workspace;
  private final WorkspaceTask task;
  private final Header header;
  private final Run run;
  private final Call call;
  private final List<StepResult> results = new ArrayList<>();
  private final Set<Notes.Flag> flags = EnumSet.noneOf(Notes.Flag.class);
  private final long overlapMark;
  private long version;
  private Drawn drawn = Drawn.NONE;
  private boolean readsCommitted;

  /** Then its statements run one by one, to find out which fails. */
  private boolean hasBatchFailed;

  /** Whether the engine's sequences have been set for it. */
  private boolean isPositioned;

  /** Whether it is a definition that has turned out to need that. */
  private boolean needsPositions;

  /** The tables that it has written, if those rows were too many to be reported. */
  private Set<String> outgrown = Set.of();

  /** See {@link StatementEffect#steady}. */
  private Set<String> steady = Set.of();

  /** The commits that it has certainly seen, if it was run {@link #steadily}. */
  private long seen;

  /**
   * @param version that the replica has now, or at which the run is pinned
   */
  WorkspaceStatement(WorkspaceHost host, Workspace workspace, WorkspaceTask task, long version) {
    schema = workspace.schema();
    database = schema.database();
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
    readsCommitted = header.isolation() == Isolation.READ_COMMITTED;
    try {
      database.checkSchema(call.schema());
      return switch (call.step()) {
        case SqlStep.Checked checked ->
            run(AnalyzedStep.byText(database, call.schema(), checked), checked);
        case SqlStep.Describe describe -> described(describe.sql());
        default -> reply(StepResult.NOTHING_DONE, Notes.NONE);
      };
    } catch (RefusedSql e) {
      return reply(new StepResult.Failed(e.failure()), Notes.NONE);
    } catch (Database.Disturbed e) {
      return failed(e.failure());
    }
  }

  private @Nullable Reply run(AnalyzedStep step, SqlStep.Checked checked)
      throws SQLException, RefusedSql {
    StepChecks.check(step, header.isReadOnly());
    if (step.defines()) {
      return definition(step);
    } else if (step.has(Trait.LOCKS_TABLE) && step.batch()) {
      throw Refusals.of("0A000", "LOCK TABLE needs a statement of its own");
    } else if (step.has(Trait.EXECUTES_LATER) && header.isAlone()) {
      throw Refusals.of(
          SqlFailure.NEEDS_TRANSACTION, "the function leaves a statement to its session");
    } else if (step.has(Trait.RECALLS) && !call.answers().containsKey(Call.DRAWN)) {
      return reply(StepResult.NOTHING_DONE, Notes.asking(Call.DRAWN));
    }
    if (step.has(Trait.SKIPS)) {
      flags.add(Notes.Flag.SKIPS);
    }
    // A statement that reads only the rows that it writes gains nothing from a snapshot.
    readsCommitted |=
        header.isAlone()
            && header.isolation() == Isolation.SNAPSHOT
            && step.mode() == Analysis.Mode.DIRECT;
    if (!task.outgrown.isEmpty()) {
      return inBulk(checked);
    }
    Reply reply = withSequences(step, checked, false);
    if (outgrown.isEmpty() || step.has(Trait.SESSION)) {
      return reply;
    }
    task.outgrown = outgrown;
    return null;
  }

  /** The engine, with a savepoint for the step. */
  private PostgresWorkspace begin(PostgresWorkspace.Context context) throws SQLException {
    PostgresWorkspace engine =
        workspace.begin(call.schema(), readsCommitted, task.request.from().savepoints());
    engine.follow(database.workspaces());
    engine.enter(call.schema(), context);
    return engine;
  }

  private PostgresWorkspace begin() throws SQLException {
    return begin(PostgresWorkspace.Context.waiting(call.lockMillis()));
  }

  /** Undoes the step if the attempt throws. */
  private @Nullable Reply undoing(Attempt attempt) throws SQLException {
    try {
      return attempt.run();
    } catch (SQLException e) {
      requireWorking(e);
      workspace.undoStatement();
      return failed(e);
    } catch (Database.Disturbed e) {
      workspace.undoStatement();
      return failed(e.failure());
    } catch (RefusedSql e) {
      workspace.undoStatement();
      return failed(e.failure());
    }
  }

  private @Nullable Reply described(String sql) throws SQLException {
    PostgresWorkspace engine = begin();
    return undoing(() -> {
      StepResult result =
          new StepResult.Described(
              task.stoppable(
                  engine,
                  Waiting.PLAIN,
                  () -> Descriptions.of(database, engine.transaction(), call.schema(), sql)));
      workspace.undoStatement();
      chooseVersion();
      return reply(result, Notes.NONE);
    });
  }

  // ---- definitions

  private @Nullable Reply definition(AnalyzedStep step) throws SQLException, RefusedSql {
    if (!task.mayDefine) {
      throw Refusals.of("42501", "this client lacks the right define; see 'lockstep grant'");
    }
    readsCommitted = !header.isPinned();
    LoggedStatement statement =
        LoggedStatement.of(
            LoggedStatement.Kind.DEFINITION,
            call.schema(),
            step.statements().getFirst().sql(),
            circumstances());
    String text = step.analyses().getFirst().plain().sql();
    boolean copiesRows = !Definitions.withoutRows(text).equals(text);
    boolean mayDepend = database.analyzer().definitions().mayDependOnPositions(text);
    Attempt attempt =
        () -> {
          boolean mayStepBack = run.turn() == Turn.LEAD && !schema.isChanged() && !copiesRows;
          Reply reply =
              define(step, statement, copiesRows, mayStepBack ? Way.IMPATIENT : Way.PLAIN);
          if (mayStepBack) {
            task.reset(WorkspaceTask.Stop.BLOCKED);
            reply =
                reply != null && reply.state() == State.BLOCKED
                    ? define(step, statement, copiesRows, Way.SCHEMA_LAST)
                    : reply;
          }
          SqlFailure failure = reply == null ? null : reply.result().failureOrNull();
          // A sequence is out of its new bounds only if it stands where the group has it.
          return needsPositions
                  || (mayDepend && failure != null && failure.sqlState().equals("22023"))
              ? atSequences(positioned ->
                  define(step, statement, copiesRows, positioned ? Way.POSITIONED : Way.PLAIN))
              : reply;
        };
    return copiesRows ? steadily(true, attempt) : attempt.run();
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
    PostgresWorkspace engine = begin();
    Waiting waiting = positioned ? Waiting.FOR_TABLES_IN_TURN : Waiting.FOR_TABLES;
    return undoing(() -> {
      if (way != Way.SCHEMA_LAST) {
        task.stoppable(
            engine,
            waiting,
            () -> {
              engine.lockSchema(true);
              return true;
            });
      }
      if (header.isPinned() && database.history().hasDefinitionSince(header.snapshot())) {
        // Queries of the catalogue would show an earlier schema than the engine uses.
        workspace.undoStatement();
        return failed(SqlFailure.conflict());
      }
      WorkspaceSchema after =
          task.stoppable(
              engine,
              way == Way.IMPATIENT ? Waiting.HOLDS_OTHERS_UP : waiting,
              () ->
                  schema.after(
                      statement,
                      engine,
                      call.lockMillis(),
                      positioned ? schema.positions() : schema.own()));
      boolean lacksPositions = !positioned && after.hasTakenOverSince(schema);
      needsPositions |= lacksPositions;
      if ((way == Way.SCHEMA_LAST && !engine.lockSchemaIfFree())
          || lacksPositions
          || (copiesRows && !holdsSteady(engine))) {
        workspace.undoStatement();
        return null;
      }
      results.add(StepResult.NOTHING_DONE);
      return done(
          step, engine, PostgresWorkspace.Trace.of(new RowChanges()), statement, after, false);
    });
  }

  private Plan.Circumstances circumstances() {
    return new Plan.Circumstances(
        header.timeMicros(), StepRunner.seed(header.seed(), call.index()));
  }

  // ---- statements that every replica executes

  /** Has the engine collect its rows in a table. */
  private @Nullable Reply inBulk(SqlStep.Checked checked) throws SQLException, RefusedSql {
    AnalyzedStep step = AnalyzedStep.of(database, call.schema(), checked);
    if (step.mode() == Analysis.Mode.RECORDED) {
      return withSequences(step, checked, true);
    } else if (!readsCommitted && !header.isPinned()) {
      // It stands alone, and its snapshot must not be older than its locks.
      workspace.undoAll();
      readsCommitted = true;
    }
    return steadily(false, () -> withSequences(step, checked, true));
  }

  /**
   * Runs a statement that the order may execute again, so the schema and the tables that it reads
   * must stay as they are. Only a first run shows which tables those are; see {@link #holdsSteady}.
   */
  private @Nullable Reply steadily(boolean defines, Attempt attempt) throws SQLException {
    while (true) {
      Set<String> locked = steady;
      PostgresWorkspace engine = begin();
      Reply reply =
          undoing(() -> {
            task.stoppable(
                engine,
                Waiting.FOR_TABLES,
                () -> {
                  engine.lockSchema(defines);
                  engine.lockForWriting(task.outgrown);
                  engine.lock(locked);
                  return true;
                });
            seen = settled();
            return attempt.run();
          });
      if (!(reply != null && reply.result() instanceof StepResult.Wrote)) {
        workspace.undoStatement();
      }
      if (reply != null || locked.containsAll(steady) || task.stop() != WorkspaceTask.Stop.NONE) {
        return reply;
      }
    }
  }

  /**
   * Locks the tables that it has used. False if the master has to run it again, because it has
   * missed a commit.
   */
  private boolean holdsSteady(PostgresWorkspace engine) throws SQLException, RefusedSql {
    Set<String> used = new TreeSet<>(engine.tables());
    used.retainAll(
        database.tables().stream()
            .map(table -> database.workspaces().root(table.qualified()))
            .collect(Collectors.toSet()));
    task.stoppable(
        engine,
        Waiting.FOR_TABLES,
        () -> {
          engine.lock(used);
          return true;
        });
    steady = used;
    settled();
    return run.turn() != Turn.LEAD
        || header.isPinned()
        || (task.stop() == WorkspaceTask.Stop.NONE
            && !database.history().hasWrittenSince(used, seen));
  }

  /**
   * Waits for the end of a commit whose locks it may have got, unless it is stopped. Returns the
   * version then.
   */
  private long settled() {
    long announced = host.version();
    while (host.settled() < Math.min(announced, host.version())
        && task.stop() == WorkspaceTask.Stop.NONE) {
      LockSupport.parkNanos(SETTLE_POLL_NANOS);
    }
    return host.settled();
  }

  // ---- sequences

  private @Nullable Reply withSequences(AnalyzedStep step, SqlStep.Checked checked, boolean isBulk)
      throws SQLException, RefusedSql {
    if (!step.has(Trait.DRAWS, Trait.SETS_SEQUENCE, Trait.READS_SEQUENCE, Trait.RECALLS)) {
      return execute(step, checked, isBulk, null, Map.of());
    } else if (step.isCounted() && step.drawnSequences().stream().allMatch(schema::isShared)) {
      return counted(step, checked, isBulk);
    }
    Map<String, SequenceState> before = SequenceUse.positions(schema, checked.ranges());
    if (step.has(Trait.RECALLS)) {
      // Setting a sequence to its last value would change currval.
      before.replaceAll((name, state) ->
          state.next() == null ? state : state.at(Objects.requireNonNull(state.next()), false));
    }
    return atSequences(positioned ->
        positioned || isPositioned
            ? execute(step, checked, isBulk, null, positioned ? before : Map.of())
            : awaitSchema());
  }

  /** Only a transaction that has changed a sequence keeps others from setting it. */
  private @Nullable Reply awaitSchema() throws SQLException {
    PostgresWorkspace engine = begin();
    return undoing(() -> {
      task.stoppable(
          engine,
          Waiting.PLAIN,
          () -> {
            engine.lockSchema(false);
            return true;
          });
      workspace.undoStatement();
      return null;
    });
  }

  private @Nullable Reply counted(AnalyzedStep step, SqlStep.Checked checked, boolean isBulk)
      throws SQLException, RefusedSql {
    Sequences sequences = database.sequences();
    List<String> names = step.drawnSequences();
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
    drawn = new Drawn(last, names.isEmpty() ? "" : names.getLast());
    return execute(step, checked, isBulk, ids, Map.of());
  }

  private interface SequenceAttempt {
    /**
     * @param positioned whether it has the engine's sequences to itself, and is to set them
     */
    @Nullable Reply run(boolean positioned) throws SQLException, RefusedSql;
  }

  /**
   * All transactions share the engine's sequences, so their statements take turns. One that meets a
   * lock waits for it out of turn, and is then run again.
   */
  private @Nullable Reply atSequences(SequenceAttempt attempt) throws SQLException, RefusedSql {
    if (!awaitSequences()) {
      return null;
    }
    Reply reply;
    try {
      reply = attempt.run(true);
    } finally {
      database.sequenceLock().unlock();
    }
    if (reply == null || reply.state() != State.BLOCKED || run.turn() != Turn.LEAD) {
      return reply;
    }
    task.reset(WorkspaceTask.Stop.BLOCKED);
    reply = attempt.run(false);
    if (reply != null && reply.result() instanceof StepResult.Wrote) {
      workspace.undoStatement();
    }
    outgrown = Set.of();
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
            schema.own().keySet(),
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

  // ---- rows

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
    results.clear();
    Map<String, String> settings = SessionScope.settingsOf(call.schema());
    PostgresWorkspace engine = begin(context(step, settings, isBulk));
    Execution execution = new Execution(database, engine.transaction(), step, settings);
    boolean together =
        step.batch() && step.statements().size() > 1 && before.isEmpty() && !hasBatchFailed;
    String then =
        !isBulk && isFollowedByNothing(step) && before.isEmpty() ? workspace.savepointAhead() : "";
    boolean mayBeLogged =
        isBulk && step.mode() != Analysis.Mode.RECORDED && (ids != null || !step.has(Trait.DRAWS));
    try {
      TransactionControl.Recording recording;
      PostgresWorkspace.Trace trace;
      task.begin(
          engine,
          !before.isEmpty()
              ? Waiting.HOLDS_OTHERS_UP
              : step.has(Trait.LOCKS_TABLE) ? Waiting.FOR_TABLES : Waiting.PLAIN);
      try {
        if (step.has(Trait.RECALLS) && !before.isEmpty()) {
          engine.recall(within(call.drawn(), before));
        }
        engine.transaction().control().position(before);
        isPositioned = true;
        together = together && execution.reportedTogether(engine, ids, results);
        recording = mayBeLogged ? execution.summed(engine, ids, results) : null;
        if (!together && recording == null) {
          execution.reported(ids, then, results);
        }
        if (call.isLast() && database.workspaces().defers()) {
          engine.checkDeferred();
        }
        if (isBulk && recording == null) {
          recording =
              engine.recorded(mayBeLogged && step.mode() == Analysis.Mode.DIRECT ? 0 : room());
        }
        trace =
            recording == null
                ? engine.trace(step.has(Trait.CODE))
                : PostgresWorkspace.Trace.of(recording.changes());
      } finally {
        task.end();
      }
      trace.rows().locks().addAll(execution.locks());
      LoggedStatement statement = lastingOrNull(step);
      if (recording != null && !recording.hasRows()) {
        if (!mayBeLogged || !holdsSteady(engine)) {
          workspace.undoStatement();
          return mayBeLogged ? null : tooLarge(engine);
        }
        statement =
            new LoggedStatement(
                LoggedStatement.Kind.CHANGE,
                call.schema(),
                checked,
                Objects.requireNonNullElse(ids, List.of()),
                circumstances(),
                recording.checksum());
      }
      Reply request = accountOrNull(step, checked, engine, before, trace.rows());
      if (request != null) {
        workspace.undoStatement();
        return request;
      }
      int count = workspace.count();
      Reply reply =
          done(step, engine, trace, statement, schema, recording != null && recording.hasRows());
      if (!then.isEmpty() && workspace.count() > count) {
        workspace.onSavepointAhead();
      }
      return reply;
    } catch (SQLException e) {
      requireWorking(e);
      workspace.undoStatement();
      Engine.FailureKind kind = kindOf(e);
      if (PostgresWorkspace.isTooLarge(e)
          || (task.stop() == WorkspaceTask.Stop.TOO_LARGE && !engine.written().isEmpty())) {

        return tooLarge(engine);
      } else if (together && kind == Engine.FailureKind.STATEMENT) {
        hasBatchFailed = true;
        return execute(step, checked, isBulk, ids, before);
      }
      // It may have failed on a value that was not reserved for it.
      Reply request =
          kind == Engine.FailureKind.STATEMENT && PostgresWorkspace.question(e).isEmpty()
              ? accountOrNull(step, checked, engine, before, new RowChanges())
              : null;
      return request != null ? request : failed(e);
    } catch (RefusedSql e) {
      workspace.undoStatement();
      return failed(e.failure());
    }
  }

  private @Nullable LoggedStatement lastingOrNull(AnalyzedStep step) {
    return step.lastingStatement().isEmpty()
        ? null
        : LoggedStatement.of(
            step.has(Trait.LOCKS_TABLE) ? LoggedStatement.Kind.LOCK : LoggedStatement.Kind.SETTING,
            call.schema(),
            step.lastingStatement(),
            circumstances());
  }

  private PostgresWorkspace.Context context(
      AnalyzedStep step, Map<String, String> settings, boolean isBulk) {
    boolean varies = step.has(Trait.TIME, Trait.CHANCE, Trait.CODE, Trait.SESSION) || call.isLast();
    return new PostgresWorkspace.Context(
        settings,
        call.lockMillis(),
        header.timeMicros(),
        varies ? circumstances().seed() : 0,
        call.answers(),
        step.onlyReads() && step.mayTakeLong(),
        isBulk);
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
        && !step.statements().getFirst().keys().wanted();
  }

  /** The bytes that its transaction has left for effects. */
  private int bytesLeft() {
    return Math.clamp(((SqlStep.Checked) call.step()).rowBytesMax(), 0, Certificate.BYTES_MAX);
  }

  /** The same for its rows. */
  private int room() {
    return Math.min(bytesLeft(), Certificate.ROW_BYTES_MAX);
  }

  private Reply tooLarge(PostgresWorkspace engine) {
    outgrown = engine.written();
    results.clear();
    return failed(
        new SqlFailure(
            "54000",
            0,
            room() < Certificate.ROW_BYTES_MAX
                ? "the transaction has more than "
                    + (Certificate.BYTES_MAX >> 20)
                    + " MiB of rows and statements; do it in parts"
                : "the outcome of this statement may depend on the order of rows, so the rows that it writes are logged, and they exceed "
                    + room()
                    + " bytes; do it in parts"));
  }

  /** A cancellation that hits a step of cleaning up shows only in the next one. */
  private Engine.FailureKind kindOf(SQLException failure) {
    return task.stop() != WorkspaceTask.Stop.NONE && "25P02".equals(failure.getSQLState())
        ? Engine.FailureKind.CANCELLED
        : database.engine().kindOf(failure);
  }

  private void requireWorking(SQLException failure) {
    if (database.engine().kindOf(failure) == Engine.FailureKind.FATAL) {
      throw new DatabaseBroken("the database failed", failure);
    }
  }

  // ---- outcomes

  /**
   * @param after the schema that it leaves
   * @param mayBeForged see {@link PostgresWorkspace#recorded}
   */
  private @Nullable Reply done(
      AnalyzedStep step,
      PostgresWorkspace engine,
      PostgresWorkspace.Trace trace,
      @Nullable LoggedStatement statement,
      WorkspaceSchema after,
      boolean mayBeForged)
      throws SQLException, RefusedSql {
    RowChanges rows = trace.rows();
    List<SequenceMove> moves = header.isAlone() ? List.of() : SequenceUse.takeMoves(rows);
    for (String name : rows.sequences().keySet()) {
      if (step.has(Trait.DRAWS) && schema.held().contains(name)) {
        throw Sequences.held(name);
      }
      rows.sequencesBefore().putAll(schema.origins());
    }
    // The version comes first: a commit that it counts has been marked as an overlap by then.
    chooseVersion();
    StatementEffect effect = effect(step, trace, statement, after, mayBeForged);
    boolean writes =
        effect.isExecuted()
            || !rows.tables().isEmpty()
            || !rows.sequences().isEmpty()
            || !trace.notifications().isEmpty();
    boolean hasEffect =
        writes
            || !step.onlyReads()
            || step.has(Trait.SESSION)
            || (call.isLast() && workspace.count() > 0);
    if (hasEffect
        && host.overlaps().anySince(overlapMark)
        && host.overlaps().meet(overlapMark, engine.tables())) {
      workspace.undoStatement();
      return null;
    } else if (database.history().hasPassed(effect)
        || (header.isPinned()
            && database.history().hasDefinitionSince(header.snapshot())
            && engine.hasUsedNewerTable())) {
      workspace.undoStatement();
      results.clear();
      return failed(SqlFailure.conflict());
    }
    Set<Notes.Flag> all = EnumSet.copyOf(flags);
    if (writes || (!rows.locks().isEmpty() && !header.isAlone())) {
      all.add(Notes.Flag.PUBLISHES);
    }
    if (step.defines()) {
      all.add(Notes.Flag.DEFINES);
    }
    if (hasEffect && !effect.isChecked()) {
      all.add(Notes.Flag.DEFERS);
    }
    Notes notes =
        new Notes(
            all,
            "",
            trace.lockCalls(),
            drawn,
            trace.statements(),
            header.isolation() != Isolation.SERIALIZABLE
                ? List.of()
                : step.has(Trait.CATCHES)
                    ? List.of(Notes.ALL_TABLES)
                    : List.copyOf(engine.tables()),
            moves);
    StepResult result = step.batch() ? new StepResult.Batch(results) : results.getFirst();
    if (!hasEffect) {
      return reply(result, notes);
    }
    byte[] encoded = effect.encode();
    if (encoded.length > (mayBeForged || statement != null ? bytesLeft() : room())) {
      workspace.undoStatement();
      return tooLarge(engine);
    }
    workspace.add(encoded, after.with(rows.sequences()), false);
    return reply(new StepResult.Wrote(result, encoded), notes);
  }

  private StatementEffect effect(
      AnalyzedStep step,
      PostgresWorkspace.Trace trace,
      @Nullable LoggedStatement statement,
      WorkspaceSchema after,
      boolean mayBeForged) {
    RowChanges rows = trace.rows();
    Set<String> written =
        rows.tables().stream().map(database.workspaces()::root).collect(Collectors.toSet());
    if (statement != null && statement.kind() == LoggedStatement.Kind.CHANGE) {
      written = lockedTables(rows, Set.of(RowLock.Mode.WRITE));
    }
    return new StatementEffect(
        header.isPinned() ? header.snapshot() : version,
        header.isolation() == Isolation.SNAPSHOT && !readsCommitted,
        call.isLast() || !after.database().workspaces().defers(),
        mayBeForged
            || (database.workspaces().hasUnstableChecks()
                && !SessionScope.settingsOf(call.schema()).isEmpty()),
        written,
        // In PostgreSQL a snapshot that follows the lock has all commits of earlier writers.
        step.has(Trait.LOCKS_TABLE) && header.isPinned()
            ? lockedTables(rows, EnumSet.complementOf(EnumSet.of(RowLock.Mode.REFERENCE)))
            : steady,
        rows,
        trace.notifications().stream()
            .map(each -> new Notification(each.channel(), each.payload(), header.origin()))
            .toList(),
        statement);
  }

  private static Set<String> lockedTables(RowChanges rows, Set<RowLock.Mode> modes) {
    return rows.locks().stream()
        .filter(lock -> modes.contains(lock.mode()))
        .map(RowLock::table)
        .collect(Collectors.toSet());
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

  private @Nullable Reply failed(SQLException e) {
    Engine.FailureKind kind = kindOf(e);
    String question = PostgresWorkspace.question(e);
    if (kind == Engine.FailureKind.CANCELLED && task.stop() != WorkspaceTask.Stop.TOO_LARGE) {
      return task.stop() == WorkspaceTask.Stop.BLOCKED
          ? Reply.of(task.request, State.BLOCKED)
          : null;
    } else if (kind == Engine.FailureKind.CANCELLED
        || (kind == Engine.FailureKind.EXHAUSTED && !database.engine().isLockTableFull(e))) {
      return failed(
          new SqlFailure(
              SqlFailure.OUT_OF_MEMORY,
              0,
              "the statement takes more memory than a replica has for it; do it in parts"));
    } else if (!question.isEmpty()) {
      return reply(StepResult.NOTHING_DONE, Notes.asking(question));
    }
    return failed(
        "40001".equals(e.getSQLState()) || isKeyOfLaterCommit(e)
            ? SqlFailure.conflict()
            : new SqlFailure(
                Objects.requireNonNullElse(e.getSQLState(), "HY000"),
                0,
                String.valueOf(e.getMessage())));
  }

  /** A serializable transaction may have found the key free. It could not commit anyway. */
  private boolean isKeyOfLaterCommit(SQLException failure) {
    if (header.isolation() != Isolation.SERIALIZABLE
        || !header.isPinned()
        || !"23505".equals(failure.getSQLState())) {
      return false;
    }
    settled();
    return database
        .history()
        .isOutdated(
            List.of(database.workspaces().root(PostgresWorkspace.tableOf(failure))),
            header.snapshot());
  }

  private Reply failed(SqlFailure failure) {
    chooseVersion();
    StepResult result = new StepResult.Failed(failure);
    if (call.step() instanceof SqlStep.Checked checked
        && checked.step() instanceof SqlStep.Batch batch) {
      // A deferred constraint fails after the last statement.
      results
          .subList(Math.clamp(batch.statements().size() - 1, 0, results.size()), results.size())
          .clear();
      results.add(result);
      result = new StepResult.Batch(results);
    }
    // The engine has forgotten which tables it has read.
    return reply(
        result,
        new Notes(
            flags,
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
