package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One run of a {@link Call} in a workspace: what its parts share, and how it fails. */
@NullMarked
final class StatementRun {
  private static final long SETTLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A commit has several copies of one row in the heap, some with two bytes for a character. */
  private static final long ROW_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

  /** One try of the step. Its reply is null if it has to be run again. */
  interface Attempt {
    @Nullable Reply run() throws SQLException, RefusedSql;
  }

  final WorkspaceSchema schema;
  final Database database;
  final WorkspaceHost host;
  final Workspace workspace;
  final WorkspaceTask task;
  final Header header;
  final Turn turn;
  final Call call;
  final long overlapMark;
  final List<StepResult> results = new ArrayList<>();
  final Set<Notes.Flag> flags = EnumSet.noneOf(Notes.Flag.class);

  /** Whether it takes no snapshot for its transaction. */
  boolean readsCommitted;

  private long version;

  /**
   * @param version that the replica has now, or at which the run is pinned
   */
  StatementRun(WorkspaceHost host, Workspace workspace, WorkspaceTask task, long version) {
    schema = workspace.schema();
    database = schema.database();
    this.host = host;
    this.workspace = workspace;
    this.task = task;
    header = task.request.header();
    Run run = (Run) task.request.work();
    turn = run.turn();
    call = run.call();
    readsCommitted = header.isolation() == Isolation.READ_COMMITTED;
    this.version = version;
    overlapMark = host.overlaps().mark();
  }

  long version() {
    return version;
  }

  /** The engine, with a savepoint for the step. */
  PostgresWorkspace open() throws SQLException {
    return workspace.begin(call.schema(), readsCommitted, task.request.from().savepoints());
  }

  /** The same, ready for statements. */
  PostgresWorkspace begin(PostgresWorkspace.Context context) throws SQLException {
    PostgresWorkspace engine = open();
    engine.follow(database.workspaces());
    engine.limitRows(ROW_BYTES_MAX);
    engine.enter(call.schema(), context);
    return engine;
  }

  PostgresWorkspace begin() throws SQLException {
    return begin(PostgresWorkspace.Context.waiting(call.lockMillis()));
  }

  /** Undoes the step if the attempt throws. */
  @Nullable Reply undoing(Attempt attempt) throws SQLException {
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

  /** The seed of the random values of a transaction's step. */
  static long seed(long ofTransaction, int index) {
    return ofTransaction ^ (index + 1) * 0x9E3779B97F4A7C15L;
  }

  Plan.Circumstances circumstances() {
    return new Plan.Circumstances(header.timeMicros(), seed(header.seed(), call.index()));
  }

  /**
   * Waits for the end of a commit whose locks it may have got, unless it is stopped. Returns the
   * version then.
   */
  long settled() {
    long announced = host.version();
    while (host.settled() < Math.min(announced, host.version())
        && task.stop() == WorkspaceTask.Stop.NONE) {
      LockSupport.parkNanos(SETTLE_POLL_NANOS);
    }
    return host.settled();
  }

  /** The bytes that its transaction has left for effects. */
  int bytesLeft() {
    return Math.clamp(((SqlStep.Checked) call.step()).rowBytesMax(), 0, Certificate.BYTES_MAX);
  }

  /** The same for its rows. */
  int room() {
    return Math.min(bytesLeft(), Certificate.ROW_BYTES_MAX);
  }

  /**
   * The master's locks hold from the end of its statement on, and the others must see all that it
   * may have seen. Only a statement that has taken a snapshot of its own counts from its start.
   */
  void chooseVersion() {
    if (turn == Turn.LEAD && (readsCommitted || header.isPinned())) {
      version = host.version();
    }
  }

  /** A cancellation that hits a step of cleaning up shows only in the next one. */
  Engine.FailureKind kindOf(SQLException failure) {
    return task.stop() != WorkspaceTask.Stop.NONE && "25P02".equals(failure.getSQLState())
        ? Engine.FailureKind.CANCELLED
        : database.engine().kindOf(failure);
  }

  void requireWorking(SQLException failure) {
    if (database.engine().kindOf(failure) == Engine.FailureKind.FATAL) {
      throw new DatabaseBroken("the database failed", failure);
    }
  }

  @Nullable Reply failed(SQLException e) {
    Engine.FailureKind kind = kindOf(e);
    String question = PostgresWorkspace.question(e);
    if (kind == Engine.FailureKind.CANCELLED && task.stop() == WorkspaceTask.Stop.TOO_MUCH_DISK) {
      return failed(DiskGuard.TOO_LARGE);
    } else if (kind == Engine.FailureKind.CANCELLED
        && task.stop() != WorkspaceTask.Stop.TOO_LARGE) {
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

  Reply failed(SqlFailure failure) {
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

  Reply reply(StepResult result, Notes notes) {
    return Reply.of(task.request, State.DONE, version, result, notes);
  }
}
