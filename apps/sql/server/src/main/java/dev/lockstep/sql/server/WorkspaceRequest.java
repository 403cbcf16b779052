package dev.lockstep.sql.server;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.CommitteeMessage.End;
import dev.lockstep.sql.message.CommitteeMessage.Header;
import dev.lockstep.sql.message.CommitteeMessage.Prepare;
import dev.lockstep.sql.message.CommitteeMessage.Reply;
import dev.lockstep.sql.message.CommitteeMessage.Request;
import dev.lockstep.sql.message.CommitteeMessage.Restore;
import dev.lockstep.sql.message.CommitteeMessage.Rewind;
import dev.lockstep.sql.message.CommitteeMessage.Run;
import dev.lockstep.sql.message.CommitteeMessage.State;
import dev.lockstep.sql.message.CommitteeMessage.Turn;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Carries out one request in a workspace that the calling thread has to itself. */
@NullMarked
final class WorkspaceRequest {
  private static final int RESTORE_LOCK_MILLIS = 200;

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
          request.work() instanceof Run run ? run.call().lockMillis() : RESTORE_LOCK_MILLIS,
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
        request.work() instanceof Restore
            || (request.work() instanceof Rewind rewind && rewind.mayCommit())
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
    } else if (request.work() instanceof Restore restore) {
      return Reply.of(request, restore(restore.certificate()));
    } else if (request.work() instanceof Prepare && !workspace.prepare()) {
      workspace.undoAll();
      return Reply.of(request, State.LOST);
    } else if (request.work() instanceof Run run) {
      return endorsed(run(run, version), run.call().isLast());
    }
    return Reply.of(request, State.DONE);
  }

  private @Nullable Reply run(Run run, long version) throws SQLException {
    for (int runs = 1; ; runs++) {
      if (request.header().isAlone() && !request.header().isPinned()) {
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

  private @Nullable Reply endorsed(@Nullable Reply reply, boolean prepares) {
    if (reply == null || !(reply.result() instanceof StepResult.Wrote)) {
      return reply;
    } else if (prepares && workspace.hasTenure() && !workspace.prepare()) {
      workspace.undoAll();
      return Reply.of(request, State.AGAIN);
    }

    long tenure = workspace.hasTenure() ? host.tenure() : Endorsement.NO_TENURE;
    return new Reply(
        reply.state(),
        reply.answer(),
        reply.notes(),
        verification.endorse(client, request.header().transaction(), workspace.digest(), tenure));
  }

  private State restore(Certificate certificate) throws SQLException {
    List<StatementEffect> effects;
    try {
      if (certificate.transaction() != request.header().transaction()
          || !Arrays.equals(certificate.previous(), workspace.digest())
          || !verification.isCertified(
              client, certificate, Long.MAX_VALUE, database.state().members)) {
        return State.GONE;
      }
      effects = StatementEffect.of(certificate);
    } catch (RefusedException e) {
      return State.GONE;
    }
    if (effects.stream()
        .anyMatch(
            effect -> database.history().hasForeignSince(effect.version(), certificate.tenure()))) {
      return State.GONE;
    }
    PostgresWorkspace engine =
        workspace.begin("", !request.header().isPinned(), request.from().savepoints());
    try {
      for (int i = 0; i < effects.size(); i++) {
        WorkspaceSchema schema = restore(effects.get(i), engine);
        if (schema == null) {
          workspace.undoStatement();
          return State.GONE;
        }
        byte[] effect = certificate.effects().get(i);
        workspace.add(effect, effects.get(i).heapBytes(effect.length), schema, true);
      }
      return State.DONE;
    } catch (SQLException | RefusedSql | Database.Disturbed e) {
      workspace.undoStatement();
      return e instanceof SQLException failure
              && database.engine().kindOf(failure) == Engine.FailureKind.LOCKED
          ? State.BLOCKED
          : State.GONE;
    }
  }

  /** Returns the schema after it; null if it does not come to the same here. */
  private @Nullable WorkspaceSchema restore(StatementEffect effect, PostgresWorkspace engine)
      throws SQLException, RefusedSql {
    WorkspaceSchema schema = workspace.schema();
    LoggedStatement statement = effect.statement();
    engine.follow(schema.database().workspaces());
    engine.enter("", PostgresWorkspace.Context.waiting(RESTORE_LOCK_MILLIS));
    if (statement == null) {
      engine.transaction().control().apply(effect.changes());
      return schema.with(effect.changes().sequences());
    } else if (statement.kind() != LoggedStatement.Kind.DEFINITION) {
      return task.stoppable(
              engine,
              WorkspaceTask.Waiting.PLAIN,
              () -> statement.execute(schema.database(), engine, RESTORE_LOCK_MILLIS))
          ? schema
          : null;
    } else if (!database.sequenceLock().tryLock()) {
      return null;
    }
    try {
      return task.stoppable(
          engine,
          WorkspaceTask.Waiting.PLAIN,
          () -> {
            engine.lockSchema(true);
            return schema.after(statement, engine, RESTORE_LOCK_MILLIS, schema.positions());
          });
    } finally {
      database.sequenceLock().unlock();
    }
  }
}
