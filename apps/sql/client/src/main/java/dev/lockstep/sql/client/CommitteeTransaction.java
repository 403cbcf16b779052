package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepBytes;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A session's transaction on the committee: its savepoints and failures, and what its statements do
 * to the session. One thread at a time, but for {@link #cancel} and {@link #abandon}.
 */
@NullMarked
final class CommitteeTransaction {
  /** How often it begins anew before the program has seen anything. */
  private static final int RESTARTS_MAX = 200;

  /** With the last call and the number of advisory locks that came before it. */
  private record Savepoint(String name, int call, int locks) {}

  private final Route route;
  private final SessionState session;
  private final List<Savepoint> savepoints = new ArrayList<>();
  private Header header;
  private volatile @Nullable CommitteeRun run;
  private volatile boolean isCancelled;
  private List<String> leftToExecute = List.of();
  private @Nullable SqlFailure failure;
  private boolean isMendable;
  private boolean hasShown;
  private int calls;
  private int restarts;

  CommitteeTransaction(
      Route route, SessionState session, Isolation isolation, boolean isReadOnly, boolean isAlone) {
    this.route = route;
    this.session = session;
    header =
        new Header(
            0,
            isolation,
            isReadOnly,
            isAlone,
            Header.NO_SNAPSHOT,
            0,
            route.client().newTransactionId(),
            session.origin);
  }

  /** Whether it has a schema that only its committee knows. */
  boolean hasChangedSchema() {
    return failure == null && run != null && run.journal().defines();
  }

  /** Whether it has run a statement and not failed, so that it may hold locks. */
  boolean isRunning() {
    return failure == null && run != null;
  }

  /** What the last statement has left for the session to execute; see {@link Notes#statements}. */
  List<String> takeStatements() {
    List<String> statements = leftToExecute;
    leftToExecute = List.of();
    return statements;
  }

  /** Does a step. Its failure fails the transaction, unless it is only a question. */
  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    requireUsable();
    if (step instanceof SqlStep.UseSchema use && SessionScope.isOne(use.schema())) {
      return StepResult.NOTHING_DONE;
    }
    try {
      int bytes = StepBytes.of(step).length;
      if (bytes > Certificate.STEP_BYTES_MAX) {
        throw SqlErrors.exception(
            "54000", "the statement has more than 64 MiB of text and values; do it in parts");
      }
      StepResult result =
          statement(
              call(schema, step, header.isAlone(), run == null ? 0 : run.journal().bytes()),
              bytes,
              deadline);
      if (!(step instanceof SqlStep.Describe) && result.failureOrNull() != null) {
        fail(result.failureOrNull());
      }
      return result;
    } catch (SQLException e) {
      // Nothing that a statement has ordered commits anything.
      SQLException told =
          "08007".equals(e.getSQLState())
              ? SqlErrors.exception(
                  "57014", route.group().explainTimeout("the group did not answer in time"))
              : e;
      fail(SqlErrors.failure(told));
      throw told;
    }
  }

  private void requireUsable() throws SQLException {
    if (failure != null) {
      throw SqlErrors.exception(
          "25P02", "the transaction has failed and must be rolled back: " + failure.message());
    }
  }

  /** As in PostgreSQL, a failure frees at once the locks since the last savepoint. */
  private void fail(SqlFailure found) {
    failure = found;
    isMendable =
        !savepoints.isEmpty() && !found.isEndedByGroup() && !found.sqlState().startsWith("08");
    returnTo(isMendable ? savepoints.getLast() : new Savepoint("", Position.NO_CALL, 0));
  }

  private void returnTo(Savepoint savepoint) {
    if (run != null) {
      run.rollBackTo(savepoint.call);
    }
    session.locks.returnTo(savepoint.locks);
  }

  void setSavepoint(String name) throws SQLException {
    requireUsable();
    savepoints.add(
        new Savepoint(
            name, run == null ? Position.NO_CALL : run.journal().lastCall(), session.locks.mark()));
  }

  void releaseSavepoint(String name) throws SQLException {
    requireUsable();
    savepoints.subList(indexOf(name), savepoints.size()).clear();
  }

  void rollbackTo(String name) throws SQLException {
    if (!isMendable) {
      requireUsable();
    }
    savepoints.subList(indexOf(name) + 1, savepoints.size()).clear();
    failure = null;
    returnTo(savepoints.getLast());
  }

  private int indexOf(String name) throws SQLException {
    for (int at = savepoints.size() - 1; at >= 0; at--) {
      if (savepoints.get(at).name.equals(name)) {
        return at;
      }
    }
    SqlFailure missing = new SqlFailure("3B001", 0, "there is no savepoint " + name);
    fail(missing);
    throw SqlErrors.exception(missing);
  }

  /**
   * @param used the bytes of earlier effects that count against its own
   */
  private Call call(String schema, SqlStep step, boolean isLast, long used) {
    SqlStep sent =
        step instanceof SqlStep.UseSchema || step instanceof SqlStep.Describe
            ? step
            : new SqlStep.Checked(step, (int) Math.max(0, Certificate.BYTES_MAX - used), List.of());
    return new Call(
        step instanceof SqlStep.UseSchema use ? use.schema() : schema,
        sent,
        calls++,
        isLast,
        session.lockMillis,
        Map.of(),
        Drawn.NONE);
  }

  /**
   * After a conflict or a loss of its locks it begins anew, unless the program has seen a result.
   */
  private StepResult statement(Call first, int bytes, long deadline) throws SQLException {
    isCancelled = false;
    // A snapshot can lose to others every time. The program then gets 40001, and not a timeout.
    long lastRestart = header.isAlone() ? deadline : deadline - (deadline - System.nanoTime()) / 2;
    AdvisoryLocks.Statement locks = session.locks.statement(session.lockMillis, deadline);
    AtomicReference<Call> call = new AtomicReference<>(first);
    try {
      while (true) {
        boolean mayRestart =
            !hasShown && restarts < RESTARTS_MAX && System.nanoTime() - lastRestart < 0;
        try {
          CommitteeRun open = open(deadline);
          int before = open.journal().lastCall();
          CommitteeRun.Outcome outcome =
              open.run(
                  Objects.requireNonNull(call.get()),
                  bytes,
                  (asked, question) -> {
                    Call answered = answer(asked, question, locks);
                    call.set(answered);
                    return answered;
                  },
                  mayRestart,
                  deadline);
          call.set(outcome.call());
          if (!moves(outcome.notes().moves(), open, before, deadline)) {
            continue;
          } else if (!mayRestart || !isCuredByRestart(outcome.result().failureOrNull())) {
            return shown(outcome, locks);
          }
        } catch (SQLTransactionRollbackException e) {
          if (!mayRestart || !isCuredByRestart(SqlErrors.failure(e))) {
            throw e;
          }
        }
        restarts++;
        endRun();
      }
    } finally {
      locks.end();
    }
  }

  private static boolean isCuredByRestart(@Nullable SqlFailure why) {
    return why != null && (why.isConflict() || why.isEndedByGroup());
  }

  /**
   * Sets sequences at once, as PostgreSQL does. If somebody has drawn from one meanwhile, it undoes
   * the calls after the given one and returns false.
   */
  private boolean moves(List<SequenceMove> moves, CommitteeRun open, int before, long deadline)
      throws SQLException {
    try {
      if (!moves.isEmpty()) {
        route.group().call(new SqlCommand.MoveSequences(moves), deadline);
      }
      return true;
    } catch (SQLTransactionRollbackException e) {
      open.rollBackTo(before);
      return false;
    }
  }

  private Call answer(Call call, String question, AdvisoryLocks.Statement locks)
      throws SQLException {
    AdvisoryCall asked = AdvisoryCall.ofQuestionOrNull(question);
    if (asked == null) {
      return call.with(question, true, session.drawn);
    }
    Boolean answer = locks.answerOrNull(question, asked);
    return answer == null ? call : call.with(question, answer, call.drawn());
  }

  private StepResult shown(CommitteeRun.Outcome outcome, AdvisoryLocks.Statement locks) {
    hasShown = true;
    locks.apply(outcome.notes().lockCalls());
    session.drawn = session.drawn.then(outcome.notes().drawn());
    leftToExecute = outcome.notes().statements();
    return outcome.result();
  }

  /** The run, ready for a statement. */
  private CommitteeRun open(long deadline) throws SQLException {
    CommitteeRun open = run;
    if (open == null) {
      open = CommitteeRun.begin(route, header, deadline);
      header = open.header();
      run = open;
      route.client().opened(this);
    }
    open.journal().setSavepoints(savepoints.stream().map(Savepoint::call).distinct().toList());
    open.cancel(isCancelled);
    return open;
  }

  void commit(long deadline) throws SQLException {
    try {
      if (failure != null) {
        throw SqlErrors.exception(
            failure.sqlState().startsWith("40") ? failure.sqlState() : "25P02",
            "the transaction was rolled back, because it had failed: " + failure.message());
      }
      CommitteeRun open = run;
      if (open != null) {
        checkDeferred(open, deadline);
        open.commit(deadline);
      }
    } finally {
      endRun();
    }
  }

  private void checkDeferred(CommitteeRun open, long deadline) throws SQLException {
    if (open.journal().publishes() && open.journal().defers()) {
      open.cancel(false);
      Call check = call("", new SqlStep.Execute(SqlStatement.of("SELECT 1"), List.of()), true, 0);
      SqlFailure late =
          open.run(check, 0, (call, _) -> call, false, deadline).result().failureOrNull();
      if (late != null) {
        throw SqlErrors.exception(late);
      }
    }
  }

  void rollback() {
    endRun();
  }

  private void endRun() {
    Optional.ofNullable(run).ifPresent(CommitteeRun::end);
    run = null;
    route.client().closed(this);
  }

  void cancel() {
    isCancelled = true;
    Optional.ofNullable(run).ifPresent(open -> open.cancel(true));
  }

  void abandon() {
    isCancelled = true;
    Optional.ofNullable(run).ifPresent(CommitteeRun::abandon);
    route.client().closed(this);
  }
}
