package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.CommitteeMessage.Header;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SequenceMove;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's transaction on the committee: its savepoints and failures, and what its statements do
 * to the session. One thread at a time, but for {@link #cancel} and {@link #abandon}.
 */
@NullMarked
final class CommitteeTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(CommitteeTransaction.class);

  /** How often it begins anew before the program has seen anything, and after that. */
  private static final int UNSEEN_RESTARTS_MAX = 200;

  private static final int RESTARTS_MAX = 5;

  /**
   * A step that may have to be repeated.
   *
   * @param shown the hash of what the program saw of it
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Seen(Call call, byte[] shown, List<SequenceMove> moves) {
    /**
     * Whether another run has left sequences only where this one has, so that it orders nothing.
     */
    boolean covers(List<SequenceMove> later) {
      return later.stream()
          .allMatch(each ->
              moves.stream()
                  .anyMatch(
                      own -> own.sequence().equals(each.sequence()) && own.to().equals(each.to())));
    }
  }

  private final Route route;
  private final SessionState session;

  private final List<Seen> seen = new ArrayList<>();
  private final List<SqlStep.Savepoint> savepoints = new ArrayList<>();

  /** For each savepoint, how many advisory locks the transaction had. */
  private final List<Integer> lockCounts = new ArrayList<>();

  private Header header;
  private volatile @Nullable CommitteeRun run;

  private volatile boolean isCancelled;
  private List<String> leftToExecute = List.of();
  private @Nullable SqlFailure failure;
  private boolean isMendable;
  private boolean hasShown;
  private int calls;
  private int restarts;

  /** Whether the run lacks steps that the program has seen. */
  private boolean isIncomplete;

  CommitteeTransaction(
      Route route, SessionState session, Isolation isolation, boolean isReadOnly, boolean isAlone)
      throws SQLException {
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

  /** What the last statement has left for the session to execute; see {@link Notes#statements}. */
  List<String> takeStatements() {
    List<String> statements = leftToExecute;
    leftToExecute = List.of();
    return statements;
  }

  /** Does a step. Its failure fails the transaction, unless it is only a question. */
  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    if (failure != null
        && !(isMendable
            && step instanceof SqlStep.Savepoint back
            && back.action() == SqlStep.Savepoint.Action.ROLL_BACK_TO)) {
      throw SqlErrors.exception(
          "25P02", "the transaction has failed and must be rolled back: " + failure.message());
    }
    if (step instanceof SqlStep.UseSchema use && SessionScope.isOne(use.schema())) {
      return StepResult.NOTHING_DONE;
    }
    try {
      if (StepBytes.of(step).length > Certificate.STEP_BYTES_MAX) {
        throw SqlErrors.exception(
            "54000", "the statement has more than 64 MiB of text and values; do it in parts");
      }
      StepResult result =
          step instanceof SqlStep.Savepoint savepoint
              ? savepoint(savepoint)
              : statement(
                  call(schema, step, header.isAlone(), run == null ? 0 : run.journal().bytes()),
                  deadline);
      if (!(step instanceof SqlStep.Describe)) {
        noteFailure(result.failureOrNull());
      }
      return result;
    } catch (SQLException e) {
      // Nothing that a statement has ordered commits anything.
      SQLException told =
          "08007".equals(e.getSQLState())
              ? SqlErrors.exception(
                  "57014", route.group().explainTimeout("the group did not answer in time"))
              : e;
      noteFailure(SqlErrors.failure(told));
      throw told;
    }
  }

  /** As in PostgreSQL, a failure frees at once the locks since the last savepoint. */
  private void noteFailure(@Nullable SqlFailure found) {
    failure = found;
    if (found != null) {
      isMendable =
          !savepoints.isEmpty()
              && !isIncomplete
              && !found.isEndedByGroup()
              && !found.sqlState().startsWith("08")
              && !(found.sqlState().equals("40001") && header.isolation() == Isolation.SNAPSHOT);
      undoSince(isMendable ? savepoints.size() - 1 : -1);
    }
  }

  private void undoSince(int savepoint) {
    if (run != null) {
      run.rollBackTo(savepoint < 0 ? 0 : run.journal().marks().get(savepoint).count());
    }
    session.locks.returnTo(savepoint < 0 ? 0 : lockCounts.get(savepoint));
  }

  private StepResult savepoint(SqlStep.Savepoint step) {
    int at =
        savepoints.lastIndexOf(new SqlStep.Savepoint(SqlStep.Savepoint.Action.SET, step.name()));
    if (step.action() == SqlStep.Savepoint.Action.SET) {
      savepoints.add(step);
      lockCounts.add(session.locks.mark());
    } else if (at < 0) {
      return new StepResult.Failed("3B001", "there is no savepoint " + step.name());
    } else {
      int kept = step.action() == SqlStep.Savepoint.Action.RELEASE ? at : at + 1;
      if (kept > at) {
        session.locks.returnTo(lockCounts.get(at));
      }
      savepoints.subList(kept, savepoints.size()).clear();
      lockCounts.subList(kept, lockCounts.size()).clear();
    }
    if (run != null) {
      mark(run, step);
    }
    remember(
        new CommitteeRun.Outcome(
            new Call("", step, 0, false, 0, Map.of(), Drawn.NONE),
            StepResult.NOTHING_DONE,
            Notes.NONE));
    return StepResult.NOTHING_DONE;
  }

  private static void mark(CommitteeRun in, SqlStep.Savepoint step) {
    List<Journal.Mark> marks = in.journal().marks();
    if (step.action() == SqlStep.Savepoint.Action.SET) {
      marks.add(new Journal.Mark(step.name(), in.journal().count()));
      return;
    }
    int at = marks.stream().map(Journal.Mark::name).toList().lastIndexOf(step.name());
    boolean releases = step.action() == SqlStep.Savepoint.Action.RELEASE;
    marks.subList(releases ? at : at + 1, marks.size()).clear();
    if (!releases) {
      in.rollBackTo(marks.get(at).count());
    }
  }

  /** Only a transaction at JDBC's default level is repeated. */
  private void remember(CommitteeRun.Outcome outcome) {
    if (header.isolation() == Isolation.SNAPSHOT) {
      seen.add(new Seen(outcome.call(), ResultHash.of(outcome.result()), outcome.notes().moves()));
    }
  }

  /**
   * @param used the bytes of earlier effects that count against its own
   */
  private Call call(String schema, SqlStep step, boolean isLast, long used) {
    SqlStep sent =
        step instanceof SqlStep.UseSchema || step instanceof SqlStep.Describe
            ? step
            : new SqlStep.Checked(
                step, 0, (int) Math.max(0, Certificate.BYTES_MAX - used), List.of());
    return new Call(
        step instanceof SqlStep.UseSchema use ? use.schema() : schema,
        sent,
        calls++,
        isLast,
        session.lockMillis,
        Map.of(),
        Drawn.NONE);
  }

  private StepResult statement(Call first, long deadline) throws SQLException {
    isCancelled = false;
    // A snapshot can lose to others every time. The program then gets 40001, and not a timeout.
    long lastRestart = header.isAlone() ? deadline : deadline - (deadline - System.nanoTime()) / 2;
    AdvisoryLocks.Statement locks = session.locks.statement(session.lockMillis, deadline);
    try {
      for (Call call = first; ; ) {
        AtomicReference<Call> answered = new AtomicReference<>(call);
        CommitteeRun.Outcome outcome = null;
        SqlFailure why;
        try {
          CommitteeRun open = open(deadline);
          open.cancel(isCancelled);
          int count = open.journal().count();
          outcome =
              open.run(
                  call,
                  (asked, question) -> answer(open, asked, question, locks, answered, deadline),
                  !hasShown && restarts < UNSEEN_RESTARTS_MAX,
                  deadline);
          if (outcome != null && !moves(outcome.notes().moves(), open, count, deadline)) {
            call = outcome.call();
            continue;
          }
          why = outcome == null ? SqlErrors.STALE_SNAPSHOT : outcome.result().failureOrNull();
        } catch (SQLTransactionRollbackException e) {
          why = SqlErrors.failure(e);
        }
        if (why != null && System.nanoTime() - lastRestart < 0 && restarts(why, deadline)) {
          call = outcome == null ? Objects.requireNonNull(answered.get()) : outcome.call();
        } else if (outcome == null) {
          throw SqlErrors.exception(Objects.requireNonNull(why));
        } else {
          return shown(outcome, locks);
        }
      }
    } finally {
      locks.end();
    }
  }

  /**
   * Sets sequences at once, as PostgreSQL does. If somebody has drawn from one meanwhile, it undoes
   * the effects after so many and returns false.
   */
  private boolean moves(List<SequenceMove> moves, CommitteeRun open, int count, long deadline)
      throws SQLException {
    try {
      if (!moves.isEmpty()) {
        route.group().call(new SqlCommand.MoveSequences(moves), deadline);
        route.ids().forget();
      }
      return true;
    } catch (SQLTransactionRollbackException e) {
      open.rollBackTo(count);
      return false;
    }
  }

  private @Nullable Call answer(
      CommitteeRun in,
      Call call,
      String question,
      AdvisoryLocks.Statement locks,
      AtomicReference<Call> answered,
      long deadline)
      throws SQLException {
    AdvisoryCall asked = AdvisoryCall.ofQuestionOrNull(question);
    if (asked == null) {
      return call.with(question, true, session.drawn);
    }
    boolean isNew = !session.locks.holds(asked);
    Boolean answer = locks.answerOrNull(question, asked);
    answered.set(answer == null ? call : call.with(question, answer, call.drawn()));
    boolean mayBeStale =
        isNew
            && session.locks.holds(asked)
            && in.header().isPinned()
            && (!hasShown || header.isolation() == Isolation.SNAPSHOT);
    return mayBeStale
            && route
                .group()
                .isStale(new SqlCommand.CheckLock(asked.key(), in.header().snapshot()), deadline)
        ? null
        : answered.get();
  }

  private StepResult shown(CommitteeRun.Outcome outcome, AdvisoryLocks.Statement locks) {
    hasShown = true;
    remember(outcome);
    locks.apply(outcome.notes().lockCalls());
    session.drawn = session.drawn.then(outcome.notes().drawn());
    leftToExecute = outcome.notes().statements();
    return outcome.result();
  }

  private CommitteeRun open(long deadline) throws SQLException {
    CommitteeRun open = run;
    if (open == null) {
      open = CommitteeRun.begin(route, header, deadline);
      header = open.header();
      run = open;
      for (SqlStep.Savepoint savepoint : hasShown ? List.<SqlStep.Savepoint>of() : savepoints) {
        mark(open, savepoint);
      }
      route.client().opened(this);
    }
    return open;
  }

  /** Begins anew after a conflict or a loss of its locks, if the program cannot notice that. */
  private boolean restarts(SqlFailure why, long deadline) throws SQLException {
    SqlFailure reason = why;
    while ((reason.isConflict() || reason.isEndedByGroup()) && mayRestart()) {
      endRun();
      if (!hasShown) {
        return true;
      }
      isIncomplete = true;
      reason = repeatOrNull(deadline);
      if (reason == null) {
        isIncomplete = false;
        return true;
      } else if (!reason.isConflict() && !reason.isEndedByGroup()) {
        throw SqlErrors.exception(
            new SqlFailure("40001", SqlFailure.ENDED_BY_GROUP, why.message()));
      }
    }
    return false;
  }

  private boolean mayRestart() {
    boolean hasWritten = run != null && run.journal().publishes();
    return !hasShown
        ? ++restarts <= UNSEEN_RESTARTS_MAX
        : header.isolation() == Isolation.SNAPSHOT
            && (restarts += hasWritten ? UNSEEN_RESTARTS_MAX / (RESTARTS_MAX + 1) : 1)
                <= UNSEEN_RESTARTS_MAX;
  }

  /** Returns why the steps do not come to what the program saw, if they do not. */
  private @Nullable SqlFailure repeatOrNull(long deadline) throws SQLException {
    CommitteeRun open = open(deadline);
    for (Seen each : seen) {
      if (each.call.step() instanceof SqlStep.Savepoint savepoint) {
        mark(open, savepoint);
        continue;
      }
      CommitteeRun.Outcome again = open.run(each.call, (call, question) -> null, false, deadline);
      if (again == null
          || !Arrays.equals(ResultHash.of(again.result()), each.shown)
          || !each.covers(again.notes().moves())) {
        SqlFailure found = again == null ? null : again.result().failureOrNull();
        return found != null ? found : new SqlFailure("40001", 0, "");
      }
    }
    return null;
  }

  void commit(long deadline) throws SQLException {
    try {
      if (failure != null) {
        throw SqlErrors.exception(
            failure.sqlState().startsWith("40") ? failure.sqlState() : "25P02",
            "the transaction was rolled back, because it had failed: " + failure.message());
      }
      while (run != null && !committed(run, deadline)) {
        LOG.debug("a transaction was begun anew at its commit");
      }
    } finally {
      endRun();
    }
  }

  private boolean committed(CommitteeRun open, long deadline) throws SQLException {
    try {
      if (open.journal().publishes() && open.journal().defers()) {
        open.cancel(false);
        Call check = call("", new SqlStep.Execute(SqlStatement.of("SELECT 1"), List.of()), true, 0);
        SqlFailure late =
            Objects.requireNonNull(open.run(check, (call, question) -> call, false, deadline))
                .result()
                .failureOrNull();
        if (late != null) {
          throw SqlErrors.exception(late);
        }
      }
      open.commit(deadline);
      return true;
    } catch (SQLTransactionRollbackException e) {
      if (header.isAlone() || !restarts(SqlErrors.failure(e), deadline)) {
        throw e;
      }
      return false;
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
