package dev.lockstep.sql.server;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SessionMessage.Work;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.statement.StatementEffect;
import dev.lockstep.sql.server.transaction.WorkspaceOwner;
import dev.lockstep.sql.server.transaction.WorkspaceTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs statements with auto-commit on one replica, as if a second one had endorsed each. */
final class LoneCommittee {
  static final UUID CLIENT = new UUID(1, 2);

  private static final long TIME_MICROS = 1_700_000_000_000_000L;
  private static final Endorsement ENDORSEMENT = new Endorsement(1, new byte[1]);

  /** Executes a command of {@link #CLIENT}. */
  interface Order {
    SqlReply of(SqlCommand command) throws RefusedException;
  }

  private final SqlService service;
  private final Order order;
  long transaction = 1000;
  private int attempt;

  LoneCommittee(SqlService service, Order order) {
    this.service = service;
    this.order = order;
  }

  /** Returns {@link SqlReply.Result} if it is committed, or has only read. */
  SqlReply run(String sql) throws RefusedException {
    if (service.isBroken()) {
      return new SqlReply.Broken(0);
    }
    Reply reply = lead(sql, Certificate.BYTES_MAX);
    if (reply.result().failureOrNull() != null || !reply.notes().has(Notes.Flag.PUBLISHES)) {
      end();
      return reply.result().failureOrNull() == null
          ? new SqlReply.Result(reply.result())
          : new SqlReply.Failed(reply.result().failureOrNull());
    }
    SqlReply outcome = order.of(commitOf(reply));
    return outcome instanceof SqlReply.Committed ? new SqlReply.Result(reply.result()) : outcome;
  }

  /** Begins a transaction with a statement, which has so many bytes for its effect. */
  Reply lead(String sql, int bytes) throws RefusedException {
    transaction++;
    List<DrawnId> ids = new ArrayList<>();
    List<DrawnRange> ranges = new ArrayList<>();
    while (true) {
      SqlStep step =
          new SqlStep.Checked(new SqlStep.Execute(SqlStatement.of(sql), ids), bytes, ranges);
      Reply reply =
          request(
              new Run(
                  Turn.LEAD, 0, new byte[0], new Call("", step, 0, true, 0, Map.of(), Drawn.NONE)));
      if (!reply.result().needsValues()) {
        return reply;
      }
      List<Map.Entry<String, Integer>> needed =
          reply.result() instanceof StepResult.NeedsIds needs
              ? needs.sources().stream().map(source -> Map.entry(source, 1)).toList()
              : List.copyOf(((StepResult.NeedsRanges) reply.result()).counts().entrySet());
      ids.clear();
      needed.forEach(each -> ranges.removeIf(range -> range.source().equals(each.getKey())));
      for (Map.Entry<String, Integer> each : needed) {
        SqlReply answer = order.of(new SqlCommand.Reserve(each.getKey(), each.getValue(), 1));
        if (!(answer instanceof SqlReply.Reserved reserved)) {
          return new Reply(
              reply.state(),
              new Answer(
                  transaction,
                  attempt,
                  0,
                  0,
                  new StepResult.Failed(((SqlReply.Failed) answer).failure())),
              Notes.NONE,
              Endorsement.NONE);
        } else if (reply.result() instanceof StepResult.NeedsIds) {
          ids.add(new DrawnId(each.getKey(), reserved.first(), reserved.position(), false));
        } else {
          ranges.add(
              new DrawnRange(
                  each.getKey(), reserved.first(), each.getValue(), reserved.position()));
        }
      }
    }
  }

  static Run query(String sql) {
    SqlStep step =
        new SqlStep.Checked(new SqlStep.Execute(SqlStatement.of(sql), List.of()), 0, List.of());
    return new Run(Turn.LEAD, 0, new byte[0], new Call("", step, 0, true, 0, Map.of(), Drawn.NONE));
  }

  /** Frees the locks of the last transaction. */
  void end() {
    request(new End(false));
  }

  private Reply request(Work work) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    submit(
        work,
        100,
        answer -> {
          if (answer.state() != State.WAITING) {
            reply.complete(answer);
          }
        });
    return reply.join();
  }

  /** Begins a transaction with a request that counts for so many bytes, and does not wait. */
  void send(Work work, int bytes, Consumer<Reply> replies) {
    transaction++;
    submit(work, bytes, replies);
  }

  /** The same for a further request of the last transaction. */
  void submit(Work work, int bytes, Consumer<Reply> replies) {
    WorkspaceOwner owner = new WorkspaceOwner();
    owner.heard();
    Header header =
        new Header(
            transaction,
            Isolation.READ_COMMITTED,
            false,
            true,
            Header.NO_SNAPSHOT,
            TIME_MICROS,
            transaction,
            0);
    Request request = new Request(header, ++attempt, Position.START, work);
    service.workspaces().request(CLIENT, owner, new WorkspaceTask(request, bytes, true, replies));
  }

  static SqlCommand.Publish commitOf(Reply reply) {
    return commitOf(
        reply.answer().transaction(),
        List.of(((StepResult.Wrote) reply.result()).rows()),
        reply.notes().has(Notes.Flag.DEFINES));
  }

  static SqlCommand.Publish commitOf(long transaction, List<byte[]> effects, boolean defines) {
    return new SqlCommand.Publish(
        new Certificate(transaction, effects, Map.of(0, ENDORSEMENT, 1, ENDORSEMENT)),
        List.of(),
        defines);
  }

  /** The commit of definitions that this replica has not run. */
  static SqlCommand.Publish definitions(SqlService service, String... statements) {
    List<byte[]> effects = new ArrayList<>();
    for (String sql : statements) {
      effects.add(
          new StatementEffect(
                  service.workspaces().database().state().version,
                  true,
                  false,
                  Set.of(),
                  Set.of(),
                  Set.of(),
                  new RowChanges(),
                  List.of(),
                  LoggedStatement.of(
                      LoggedStatement.Kind.DEFINITION,
                      "",
                      sql,
                      new Plan.Circumstances(TIME_MICROS, 0)))
              .encode());
    }
    return commitOf(1, effects, true);
  }
}
