package dev.lockstep.sql.client;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lease;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction that has the whole database, by a {@link Lease}. It gives that up while it is idle
 * and others wait, because its own program may be among them: Flyway writes its history through a
 * second connection. It then takes the lease again and repeats its steps, which must give the same
 * results. One thread at a time, but for {@link #rollback}.
 */
@NullMarked
final class LeasedTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(LeasedTransaction.class);
  private static final long KEEP_MILLIS = 250;

  /** During a long statement no answer comes, and it says only so often that it is alive. */
  private static final int UNANSWERED_TICKS = 16;

  /** It doubles each time, so that a slow program comes to its end. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int LOSSES_MAX = 2;
  static final StepResult DONE = new StepResult.Done(SqlResult.ofCount(0), Ordering.NONE);

  /** A step, which can be done again. */
  interface Step {
    StepResult run(Route leased, long deadline) throws SQLException;
  }

  /** A step, and the hash of what the application saw. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Done(Step step, byte[] shown) {}

  private interface Work {
    StepResult run(long deadline) throws SQLException;
  }

  private final Route route;
  private final SingleSteps steps;
  private final long id;
  private final long timeMicros;
  private final long seed;
  private final List<Done> history = new ArrayList<>();

  /** Steps that stand for the whole history when the lease is first taken. */
  private final List<Step> shortcut = new ArrayList<>();

  private final List<String> savepoints = new ArrayList<>();
  private final ReentrantLock inUse = new ReentrantLock();
  private final Future<?> keeping;
  private volatile boolean isHeld;
  private volatile boolean isWanted;
  private boolean wasHeld;
  private long usedNanos;
  private long idleNanosMax = IDLE_NANOS;
  private int losses;
  private @Nullable SqlFailure failure;
  private boolean isMendable;

  // The timer's thread.
  private CompletableFuture<?> lastKeep = CompletableFuture.completedFuture(null);
  private int ticks;

  /**
   * Takes the lease with its first step. With the number of an open transaction, it has that one's
   * time and seed.
   *
   * @param timeMicros the time that it has otherwise; 0 for the group's
   */
  LeasedTransaction(Route route, SingleSteps steps, long id, long timeMicros) {
    this.timeMicros = timeMicros;
    seed = route.client().newTransactionId();
    this.route = route;
    this.steps = steps;
    this.id = id;
    keeping =
        route
            .client()
            .timer()
            .scheduleWithFixedDelay(this::keep, KEEP_MILLIS, KEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Adds a step that the application has seen already. */
  void remember(String schema, SqlStep step, byte[] shown) {
    remember(step(schema, step), shown);
  }

  void remember(Step step, byte[] shown) {
    history.add(new Done(step, shown));
  }

  void addShortcut(SqlStep.Savepoint savepoint) {
    addShortcut(step("", savepoint));
  }

  void addShortcut(Step step) {
    shortcut.add(step);
  }

  /** It is kept encoded, to save memory. */
  private Step step(String schema, SqlStep step) {
    byte[] encoded = new SqlCommand.ExecuteNow(schema, step).encode();
    return (leased, deadline) -> {
      SqlCommand.ExecuteNow kept = decode(encoded);
      return run(leased, kept.schema(), kept.step(), deadline);
    };
  }

  long timeMicros() {
    return timeMicros;
  }

  StepResult perform(String schema, SqlStep step, long deadline) throws SQLException {
    if (!(isMendable
        && step instanceof SqlStep.Savepoint back
        && back.action() == SqlStep.Savepoint.Action.ROLL_BACK_TO)) {
      requireNoFailure();
    }
    StepResult result =
        holding(until -> run(route.leased(id, history.size()), schema, step, until), deadline);
    // One that needs the committee has done nothing, and is sent there next.
    return result.failureOrNull() != null
            && result.failureOrNull().sqlState().equals(SqlFailure.NEEDS_COMMITTEE)
        ? result
        : done(step(schema, step), result);
  }

  StepResult perform(Step step, long deadline) throws SQLException {
    requireNoFailure();
    return done(
        step, holding(until -> step.run(route.leased(id, history.size()), until), deadline));
  }

  private StepResult done(Step step, StepResult result) {
    remember(step, ResultHash.of(result));
    failure = result.failureOrNull();
    isMendable = true;
    return result;
  }

  /** Asks about the schema as this transaction has it. */
  StepResult ask(String schema, SqlStep question, long deadline) throws SQLException {
    if (!isMendable) {
      requireNoFailure();
    }
    return holding(until -> steps.read(route.leased(id, 0), schema, question, 0, until), deadline);
  }

  private void requireNoFailure() throws SQLException {
    if (failure != null) {
      throw SqlErrors.exception(
          "25P02", "the transaction has failed and must be rolled back: " + failure.message());
    }
  }

  /** Each step that is repeated has as much time as the work itself. */
  private StepResult holding(Work work, long deadline) throws SQLException {
    long nanos = deadline - System.nanoTime();
    inUse.lock();
    try {
      while (true) {
        try {
          if (!isHeld) {
            take(nanos);
          }
          return work.run(System.nanoTime() + nanos);
        } catch (SQLException e) {
          if (e.getErrorCode() != SqlFailure.LEASE_LOST
              || ++losses > LOSSES_MAX
              || keeping.isCancelled()) {
            failure = SqlErrors.failure(e);
            isMendable = false;
            rollback();
            throw e;
          }
          isHeld = false;
        }
      }
    } finally {
      usedNanos = System.nanoTime();
      inUse.unlock();
    }
  }

  private void take(long nanos) throws SQLException {
    if (wasHeld) {
      route.client().committee().drain(0, System.nanoTime() + nanos);
    }
    wasHeld = true;
    call(
        new Lease(
            Lease.Action.TAKE,
            id,
            0,
            timeMicros == 0
                ? new byte[0]
                : ByteBuffer.allocate(2 * Long.BYTES).putLong(timeMicros).putLong(seed).array()),
        System.nanoTime() + nanos);
    isWanted = false;
    isHeld = true;
    savepoints.clear();
    if (!shortcut.isEmpty()) {
      List<Step> once = List.copyOf(shortcut);
      shortcut.clear();
      for (Step step : once) {
        SqlFailure found = step.run(route.leased(id, 0), System.nanoTime() + nanos).failureOrNull();
        if (found != null) {
          throw SqlErrors.exception(found);
        }
      }
      return;
    }
    for (int i = 0; i < history.size(); i++) {

      if (!Arrays.equals(
          history.get(i).shown,
          ResultHash.of(history.get(i).step.run(route.leased(id, i), System.nanoTime() + nanos)))) {
        throw SqlErrors.exception(
            "40001",
            "the transaction had to be repeated with the database to itself, and a statement gave another result; run it again");
      }
    }
  }

  private static SqlCommand.ExecuteNow decode(byte[] command) throws SQLException {
    try {
      return (SqlCommand.ExecuteNow) SqlCommand.decode(command);
    } catch (RefusedException e) {
      throw SqlErrors.exception("54000", e.getMessage());
    }
  }

  private StepResult call(Lease.Action action, int index, long deadline) throws SQLException {
    return call(new Lease(action, id, index), deadline);
  }

  private StepResult call(Lease command, long deadline) throws SQLException {
    SqlReply reply = route.group().call(command, deadline);
    if (!(reply instanceof SqlReply.Done)) {
      throw Group.unexpected(reply);
    }
    return DONE;
  }

  /** Throws only what no savepoint can mend. */
  private StepResult run(Route leased, String schema, SqlStep step, long deadline)
      throws SQLException {
    try {
      if (step instanceof SqlStep.Savepoint savepoint) {
        return savepoint(savepoint, deadline);
      } else if (step instanceof SqlStep.Checked checked) {
        // From before the lease. It keeps the values that it has drawn.
        List<DrawnId> ids =
            checked.step() instanceof SqlStep.Execute one
                ? one.ids()
                : ((SqlStep.Batch) checked.step()).ids();
        return ids.isEmpty() && checked.ranges().isEmpty()
            ? steps.perform(leased, schema, checked.step(), deadline)
            : steps.tried(leased, schema, checked, deadline);
      }
      return step instanceof SqlStep.UseSchema
          ? DONE
          : steps.perform(leased, schema, step, deadline);
    } catch (SQLException e) {
      if (String.valueOf(e.getSQLState()).matches("(08|40|5[347]).*")) {
        throw e;
      }
      return new StepResult.Failed(SqlErrors.failure(e));
    }
  }

  private StepResult savepoint(SqlStep.Savepoint step, long deadline) throws SQLException {
    if (step.action() == SqlStep.Savepoint.Action.SET) {
      savepoints.add(step.name());
      return call(Lease.Action.SAVEPOINT, 0, deadline);
    }
    boolean releases = step.action() == SqlStep.Savepoint.Action.RELEASE;
    int index = savepoints.lastIndexOf(step.name()) + 1;
    call(releases ? Lease.Action.RELEASE : Lease.Action.ROLL_BACK_TO, index, deadline);
    savepoints.subList(releases ? index - 1 : index, savepoints.size()).clear();
    return DONE;
  }

  private void keep() {
    try {
      if (isHeld && isWanted && inUse.tryLock()) {
        try {
          yieldIfIdle();
        } finally {
          inUse.unlock();
        }
      }
      if (isHeld && (lastKeep.isDone() || ++ticks % UNANSWERED_TICKS == 0)) {
        lastKeep =
            route
                .group()
                .order(new Lease(Lease.Action.KEEP, id, 0))
                .thenAccept(
                    reply -> isWanted = Arrays.equals(reply, new SqlReply.Deferred().encode()));
      }
    } catch (SQLException | RuntimeException e) {
      LOG.debug("the lease cannot be kept now", e);
    }
  }

  private void yieldIfIdle() throws SQLException {
    if (System.nanoTime() - usedNanos > idleNanosMax) {
      idleNanosMax *= 2;
      giveUp(Lease.Action.YIELD);
    }
  }

  /** Does not wait: what comes after it is ordered after it. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void giveUp(Lease.Action how) throws SQLException {
    isHeld = false;
    route.group().order(new Lease(how, id, 0));
  }

  /** What {@code currval} and {@code lastval} give after it, as far as that can be found out. */
  Drawn drawnAfter(Drawn before, long deadline) {
    try {
      if (isHeld
          && route.leased(id, 0).group().call(new SqlCommand.AskDrawn(), deadline)
              instanceof SqlReply.HasDrawn has) {
        return has.drawn().values().isEmpty()
            ? before
            : new Drawn(before.then(has.drawn()).values(), has.drawn().last());
      }
    } catch (SQLException e) {
      LOG.debug("the lease does not say what it has drawn", e);
    }
    return Drawn.NONE;
  }

  void commit(long deadline) throws SQLException {
    if (failure != null) {
      rollback();
      throw SqlErrors.exception(
          failure.sqlState().startsWith("40") ? failure.sqlState() : "25P02",
          "the transaction was rolled back, because it had failed: " + failure.message());
    }
    holding(until -> call(Lease.Action.COMMIT, 0, until), deadline);
    keeping.cancel(false);
    route.ids().forget();
  }

  void rollback() throws SQLException {
    keeping.cancel(false);
    giveUp(Lease.Action.ROLL_BACK);
  }
}
