package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Prepare;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Rewind;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries out one request in a workspace that the calling thread has to itself. */
@NullMarked
final class WorkspaceRequest {

  /**
   * Which of two racing statements gets which row is chance, so a confirming replica tries again by
   * itself.
   */
  private static final int SKIPPING_RUNS_MAX = 5;

  private static final long SKIPPING_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Database database;
  private final Verification verification;
  private final WorkspaceHost host;
  private final UUID client;
  private final Workspace workspace;
  private final WorkspaceTask task;
  private final Request request;

  WorkspaceRequest(
      Database database,
      Verification verification,
      WorkspaceHost host,
      UUID client,
      Workspace workspace,
      WorkspaceTask task) {
    this.database = database;
    this.verification = verification;
    this.host = host;
    this.client = client;
    this.workspace = workspace;
    this.task = task;
    request = task.request;
  }

  /**
   * Null if it has to be carried out again.
   *
   * @param version see {@link StatementRun}
   */
  @Nullable Reply carryOut(long version) throws SQLException {
    return ScopedValue.where(Database.ASKER, this::ask).call(() -> answer(version));
  }

  /** In the transaction's own session if it has one, so that the engine sees who waits for whom. */
  private <T> T ask(String schema, PostgresWorkspace.Question<T> question) throws SQLException {
    PostgresWorkspace own = workspace.engineOrNull();
    PostgresWorkspace engine = own == null ? database.workspaces().open("", true) : own;
    try {
      return engine.ask(
          schema,
          ((Run) request.work()).call().lockMillis(),
          workspace.schema().database().workspaces(),
          transaction -> {
            boolean hasBegun = task.begin(engine, WorkspaceTask.Waiting.PLAIN);
            try {
              return question.ask(transaction);
            } finally {
              if (hasBegun) {
                task.end();
              }
            }
          });
    } finally {
      if (own == null) {
        engine.rollback();
      }
    }
  }

  private @Nullable Reply answer(long version) throws SQLException {
    Header header = request.header();
    boolean mayCommit =
        (request.work() instanceof Rewind rewind && rewind.mayCommit())
            || (request.work() instanceof End end && end.mayCommit());
    if (mayCommit && workspace.count() > request.from().count()) {
      workspace.giveUpLocks();
    }
    workspace.withdraw();
    if (request.work() instanceof End) {
      workspace.end();
      return Reply.of(request, State.DONE);
    } else if (task.isQuery()) {
      return SingleQuery.run(database, host, task, version);
    } else if (header.snapshot() != workspace.snapshot()) {
      return Reply.of(request, State.GONE);
    } else if (!workspace.moveTo(request.from())) {
      return Reply.of(request, State.LOST);
    } else if (request.work() instanceof Prepare) {
      return prepared(Reply.of(request, State.DONE), State.LOST);
    } else if (request.work() instanceof Run run) {
      Reply reply = run(run, version);
      return reply != null && run.call().isLast() && reply.result() instanceof StepResult.Wrote
          ? prepared(reply, State.AGAIN)
          : reply;
    }
    return Reply.of(request, State.DONE);
  }

  private @Nullable Reply run(Run run, long version) throws SQLException {
    for (int runs = 1; ; runs++) {
      Header header = request.header();
      PostgresWorkspace engine = workspace.engineOrNull();
      if (header.isAlone()
          && !header.isPinned()
          && header.isolation() != Isolation.READ_COMMITTED
          && engine != null
          && engine.mayHaveSnapshot()) {
        workspace.undoAll(); // with the snapshot of an earlier run
      }
      Reply reply =
          new WorkspaceStatement(new StatementRun(host, workspace, task, version)).execute();
      if (reply == null
          || run.turn() != Turn.CONFIRM
          || runs == SKIPPING_RUNS_MAX
          || !reply.notes().has(Notes.Flag.SKIPS)
          || Arrays.equals(reply.hash(), run.expected())) {
        return reply;
      }
      workspace.moveTo(request.from());
      LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(runs * SKIPPING_PAUSE_NANOS));
    }
  }

  /** Only here does a replica sign, so the order sees no transaction that has lost its locks. */
  private Reply prepared(Reply reply, State otherwise) {
    if (!workspace.prepare()) {
      workspace.undoAll();
      return Reply.of(request, otherwise);
    }
    return reply.with(
        verification.endorse(
            client, request.header().transaction(), workspace.digest(), workspace.tenure()));
  }
}
