package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.CommitteeMessage.Header;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's transaction on the committee: its savepoints and failures, and what its statements do
 * to the session. One thread at a time, but for {@link #cancel}, {@link #abandon} and {@link
 * #keep}.
 */
@NullMarked
final class CommitteeTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(CommitteeTransaction.class);

  /**
   * How often it begins anew before the program has seen anything, and at {@link
   * Isolation#SNAPSHOT} after that.
   */
  private static final int UNSEEN_RESTARTS_MAX = 200;

  private static final int RESTARTS_MAX = 5;
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A step of a transaction with one snapshot, and the hash of what the program saw of it. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Seen(Call call, byte[] shown) {}

  private final Route route;
  private final SessionState session;
  private final ReentrantLock inUse = new ReentrantLock();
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
  private long usedNanos;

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

  boolean isFailed() {
    return failure != null;
  }

  /** What the last statement has left for the session to execute; see {@link Notes#statements}. */
  List<String> takeStatements() {
    List<String> statements = leftToExecute;
    leftToExecute = List.of();
    return statements;
  }

  /**
   * Does a step. One that is too large leaves the transaction as it was; any other failure fails
   * it.
   */
  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    if (failure != null
        && !(isMendable
            && step instanceof SqlStep.Savepoint back
            && back.action() == SqlStep.Savepoint.Action.ROLL_BACK_TO)) {
      throw SqlErrors.exception(
          "25P02", "the transaction has failed and must be rolled back: " + failure.message());
    }
    inUse.lock();
    try {
      StepResult result =
          step instanceof SqlStep.Savepoint savepoint
              ? savepoint(savepoint)
              : statement(
                  call(schema, step, header.isAlone(), run == null ? 0 : run.journal().bytes()),
                  deadline);
      if (!SessionTransaction.isTooLarge(result.failureOrNull())) {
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
    } finally {
      usedNanos = System.nanoTime();
      inUse.unlock();
    }
  }

  /** As in PostgreSQL, a failure frees at once the locks since the last savepoint. */
  private void noteFailure(@Nullable SqlFailure found) {
    failure = found;
    if (found != null) {
      isMendable =
          !savepoints.isEmpty()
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
    remember(new Call("", step, 0, false, 0, Map.of(), Drawn.NONE), LeasedTransaction.DONE);
    return LeasedTransaction.DONE;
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

  private void remember(Call call, StepResult result) {
    if (header.isolation() != Isolation.READ_COMMITTED) {
      seen.add(new Seen(call, ResultHash.of(result)));
    }
  }

  /**
   * @param used the bytes of earlier effects that count against its own
   */
  private Call call(String schema, SqlStep step, boolean isLast, long used) {
    SqlStep sent =
        step instanceof SqlStep.UseSchema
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
          outcome =
              open.run(
                  call,
                  (asked, question) -> answer(open, asked, question, locks, answered, deadline),
                  !hasShown && restarts < UNSEEN_RESTARTS_MAX,
                  deadline);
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
            && !in.isLeased()
            && (!hasShown || header.isolation() == Isolation.SNAPSHOT);
    return mayBeStale
            && route
                .group()
                .isStale(new SqlCommand.CheckLock(asked.key(), 0, in.header().snapshot()), deadline)
        ? null
        : answered.get();
  }

  private StepResult shown(CommitteeRun.Outcome outcome, AdvisoryLocks.Statement locks) {
    if (!SessionTransaction.isTooLarge(outcome.result().failureOrNull())) {
      hasShown = true;
      remember(outcome.call(), outcome.result());
    }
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

  /**
   * Begins anew after a conflict, if the program cannot notice that. At READ COMMITTED that is only
   * before its first result.
   */
  private boolean restarts(SqlFailure why, long deadline) throws SQLException {
    SqlFailure reason = why;
    while ((reason.isConflict() || reason.isEndedByGroup()) && mayRestart()) {
      endRun();
      if (!hasShown) {
        return true;
      }
      reason = repeatOrNull(deadline);
      if (reason == null) {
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
      if (again == null || !Arrays.equals(ResultHash.of(again.result()), each.shown)) {
        SqlFailure found = again == null ? null : again.result().failureOrNull();
        return found != null ? found : new SqlFailure("40001", 0, "");
      }
    }
    return null;
  }

  void commit(long deadline) throws SQLException {
    inUse.lock();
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
      inUse.unlock();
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

  /**
   * Hands the transaction over to a lease. At READ COMMITTED that commits its effects there. One
   * with a snapshot has no use for that: its statements are repeated, and must give the same
   * results.
   */
  void moveInto(LeasedTransaction lease) {
    CommitteeRun open = run;
    for (Seen each : seen) {
      if (each.call.step() instanceof SqlStep.Checked) {
        lease.remember((leased, deadline) -> repeatIn(leased, each.call, deadline), each.shown);
      } else {
        lease.remember("", each.call.step(), each.shown);
      }
    }
    if (header.isolation() != Isolation.READ_COMMITTED) {
      return;
    }
    byte[] done = ResultHash.of(LeasedTransaction.DONE);
    int marked = 0;
    for (Journal.Piece piece :
        open == null
            ? List.<Journal.Piece>of()
            : open.journal().pieces(route.group().commandBytesMax())) {
      for (;
          marked < savepoints.size()
              && Objects.requireNonNull(open).journal().marks().get(marked).count()
                  <= piece.from().count();
          marked++) {
        lease.remember("", savepoints.get(marked), done);
      }
      lease.remember(
          (leased, deadline) -> {
            Objects.requireNonNull(open).publish(leased.group(), piece.certificate(), deadline);
            return LeasedTransaction.DONE;
          },
          done);
    }
    savepoints
        .subList(marked, savepoints.size())
        .forEach(savepoint -> lease.remember("", savepoint, done));
  }

  /** The time that its statements have had; 0 if there were none. */
  long timeMicros() {
    return header.timeMicros();
  }

  /**
   * Does a step that needs the session within a lease, and has the lease repeat it with the same
   * answers.
   */
  StepResult performIn(LeasedTransaction lease, String schema, SqlStep step, long deadline)
      throws SQLException {
    AtomicReference<Call> answered = new AtomicReference<>(call(schema, step, false, 0));
    AtomicBoolean isShown = new AtomicBoolean();
    return lease.perform(
        (leased, until) -> {
          if (isShown.get()) {
            return repeatIn(leased, Objects.requireNonNull(answered.get()), until);
          }
          AdvisoryLocks.Statement locks = session.locks.statement(session.lockMillis, until);
          try {
            CommitteeRun.Outcome outcome =
                runIn(
                    leased,
                    lease.timeMicros(),
                    Objects.requireNonNull(answered.get()),
                    in -> (asked, question) -> answer(in, asked, question, locks, answered, until),
                    until);
            answered.set(outcome.call());
            isShown.set(true);
            return shown(outcome, locks);
          } finally {
            locks.end();
          }
        },
        deadline);
  }

  private StepResult repeatIn(Route leased, Call call, long deadline) throws SQLException {
    return runIn(leased, header.timeMicros(), call, in -> (asked, question) -> null, deadline)
        .result();
  }

  private CommitteeRun.Outcome runIn(
      Route leased,
      long timeMicros,
      Call call,
      Function<CommitteeRun, CommitteeRun.Questions> questions,
      long deadline)
      throws SQLException {
    header =
        new Header(
            0,
            header.isolation(),
            false,
            header.isAlone(),
            Header.NO_SNAPSHOT,
            timeMicros,
            header.seed(),
            header.origin());
    for (int tries = 1; ; tries++) {
      CommitteeRun one =
          CommitteeRun.begin(
              leased,
              new Header(
                  0,
                  Isolation.REPEATABLE_READ,
                  false,
                  false,
                  Header.NO_SNAPSHOT,
                  timeMicros,
                  header.seed(),
                  header.origin()),
              deadline);
      try {
        CommitteeRun.Outcome outcome =
            one.run(
                new Call(
                    call.schema(),
                    call.step(),
                    call.index(),
                    false,
                    0,
                    call.answers(),
                    call.drawn()),
                questions.apply(one),
                false,
                deadline);
        if (outcome == null) {
          throw SqlErrors.exception(
              "40001",
              "the transaction had to be repeated with the database to itself, and a statement did something else; run it again");
        }
        one.commit(deadline);
        return outcome;
      } catch (SQLTransactionRollbackException e) {
        // A checkpoint makes replicas repeat the lease, which ends a statement that is under way.
        if (!SqlErrors.failure(e).isEndedByGroup() || tries == RESTARTS_MAX) {
          throw e;
        }
      } finally {
        one.end();
      }
    }
  }

  /** The lease has ended all transactions of the committee, or it is over before it began. */
  void leaveCommittee() {
    inUse.lock();
    try {
      Optional.ofNullable(run).ifPresent(CommitteeRun::leave);
      endRun();
    } finally {
      inUse.unlock();
    }
  }

  void rollback() {
    inUse.lock();
    try {
      endRun();
    } finally {
      inUse.unlock();
    }
  }

  private void endRun() {
    Optional.ofNullable(run).ifPresent(CommitteeRun::end);
    run = null;
    route.client().closed(this);
  }

  /** Keeps the locks of an idle transaction through changes of the committee. Any thread. */
  void keep(long deadline) {
    if (inUse.tryLock()) {
      try {
        if (run != null && (run.takeDisplaced() || System.nanoTime() - usedNanos > IDLE_NANOS)) {
          run.cancel(false);
          run.settle(deadline);
        }
      } catch (SQLException e) {
        LOG.debug("an idle transaction cannot be restored now", e);
      } finally {
        inUse.unlock();
      }
    }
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
