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
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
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
   * @param version see {@link WorkspaceStatement}
   */
  @Nullable Reply carryOut(long version) throws SQLException {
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
      Reply reply = new WorkspaceStatement(database, host, workspace, task, version).run();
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
    engine.enter("", PostgresWorkspace.Context.waiting(RESTORE_LOCK_MILLIS));
    try {
      for (int i = 0; i < effects.size(); i++) {
        StatementEffect effect = effects.get(i);
        engine.transaction().control().apply(effect.changes());
        if (!effect.lasting().isEmpty()) {
          engine.transaction().execute(effect.lasting(), List.of(), 0, SqlStatement.Keys.NONE);
        }
        workspace.add(certificate.effects().get(i), effect.changes().sequences(), true);
      }
      return State.DONE;
    } catch (SQLException e) {
      workspace.undoStatement();
      return database.engine().kindOf(e) == Engine.FailureKind.LOCKED ? State.BLOCKED : State.GONE;
    }
  }
}
