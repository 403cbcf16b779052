package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.ResultHash;
import dev.lockstep.sql.reader.release6.message.SessionMessage;
import dev.lockstep.sql.reader.release6.message.SessionMessage.Answer;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlStep;
import dev.lockstep.sql.reader.release6.message.SqlVoucher;
import dev.lockstep.sql.reader.release6.message.StepBytes;
import dev.lockstep.sql.reader.release6.message.StepResult;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.engine.Engine.FailureKind;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction as far as it was done ahead of the order. Guarded by the monitor of its {@link
 * Speculation}; while {@link #isRunning}, the engine's transaction belongs to the thread that runs
 * it, and when seized, to the service's thread.
 *
 * <pre>
 *   early --begin--> idle <--> running
 *                      |          |
 *                      +-- dead --+   its steps are lost, its snapshot stays
 *                      +- seized -+   the order ends it
 * </pre>
 */
final class SpeculativeTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(SpeculativeTransaction.class);

  /**
   * What a transaction begins with.
   *
   * @param version how many were committed before
   * @param position in the order, as the number of commands before it; 0 for one that only reads
   */
  record Beginning(
      TransactionKey key,
      EngineTransaction transaction,
      String schema,
      Plan.Circumstances circumstances,
      boolean readOnly,
      long version,
      long position) {}

  /**
   * Steps that were done ahead of the order.
   *
   * @param position of the transaction's beginning
   * @param digest {@link SqlVoucher#digest} of what they came to
   */
  record Trial(long position, byte[] digest) {}

  /** What a session is told of a transaction that the group has ended. */
  static final StepResult.Failed ENDED =
      new StepResult.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.ENDED_BY_GROUP,
              "the transaction was rolled back, because a definition or a checkpoint came between,"
                  + " or because it was open for too long; run it again"));

  /** Failures that say nothing of the statement. */
  private static final Set<String> DISTURBANCES =
      Set.of("40001", "57014", SqlFailure.OUT_OF_MEMORY);

  private static final long READ_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  /** An export has five minutes for each page, and so long for all. */
  private static final long EXPORT_NANOS_MAX = TimeUnit.HOURS.toNanos(12);

  /** A first step comes with the beginning, unless that was found in a log long afterwards. */
  private static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** A step that waits, and how much of the budget it takes. */
  private record Waiting(SessionMessage.Operation operation, int cost) {}

  private final TransactionKey key;
  private final SpeculationBudget budget;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** Of a transaction that only reads, they stay empty: nothing is ever compared with them. */
  private final List<SqlStep> steps = new ArrayList<>();

  private final List<byte[]> hashes = new ArrayList<>();
  private int stepsDone;

  /** What the steps came to, if somebody has asked since the last one. */
  private Trial trial;

  private Beginning beginning;
  private long begunNanos;
  private long renewedNanos;
  private Database database;
  private TransactionRun run;
  private Consumer<Answer> answers;
  private int attempt;
  private boolean restart;
  private int confirmed;
  private boolean running;
  private boolean dead;
  private boolean undone;
  private boolean disturbed;
  private boolean seized;
  private volatile boolean cancelledByClient;

  /** What it takes of the budget. */
  private long held;

  private boolean released;

  SpeculativeTransaction(TransactionKey key, SpeculationBudget budget) {
    this.key = key;
    this.budget = budget;
  }

  TransactionKey key() {
    return key;
  }

  void begin(Beginning with, Database on) {
    beginning = with;
    begunNanos = System.nanoTime();
    renewedNanos = begunNanos;
    database = on;
    run = newRun();
  }

  private TransactionRun newRun() {
    return new TransactionRun(
        database,
        beginning.transaction,
        beginning.schema,
        beginning.circumstances,
        beginning.readOnly ? TransactionRun.Role.READ_ONLY : TransactionRun.Role.SPECULATIVE);
  }

  boolean isReadOnly() {
    return beginning != null && beginning.readOnly;
  }

  /** Whether one that only reads has had its snapshot for long enough. */
  boolean isStale(long now) {
    return now - begunNanos > EXPORT_NANOS_MAX
        || now - renewedNanos > (isUnused() ? UNUSED_NANOS_MAX : READ_NANOS_MAX);
  }

  boolean isUnused() {
    return answers == null;
  }

  boolean isRunning() {
    return running;
  }

  /** Whether others may have to wait for it. */
  boolean mayHoldLocks() {
    return !isReadOnly() && !undone && (running || run.hasChanged());
  }

  void markDead() {
    dead = true;
  }

  void seize() {
    seized = true;
  }

  static Answer answer(SessionMessage.Operation to, StepResult result) {
    return new Answer(to.transaction(), to.attempt(), to.index(), 0, result);
  }

  /** Tells whoever waits for a step that waits that it will not be done. */
  Runnable answersToWaiting() {
    Consumer<Answer> to = answers;
    List<SessionMessage.Operation> lost =
        waiting.stream().map(Waiting::operation).filter(SessionMessage.Operation::lead).toList();
    return () -> lost.forEach(operation -> to.accept(answer(operation, ENDED)));
  }

  /** A statement that was cancelled, but not by its client, is one to be run again. */
  Answer toTell(Task task, Answer answer) {
    return !task.cancelled || !dead && !seized && cancelledByClient
        ? answer
        : seized ? answer(task.operation, ENDED) : task.gaveWay();
  }

  /** Its steps need no memory any more. What they came to can still be asked for. */
  void release() {
    waiting.clear();
    give(held);
    released = true;
  }

  private void give(long cost) {
    budget.give(key.client(), cost);
    held -= cost;
  }

  private boolean taskUnderWay;

  private boolean isRunnable() {
    SessionMessage.Operation next = waiting.isEmpty() ? null : waiting.peek().operation;
    return run != null && !seized && next != null && (next.lead() || next.index() < confirmed);
  }

  boolean startRunning() {
    if (running || !isRunnable()) {
      return false;
    }
    running = true;
    return true;
  }

  void stopRunning() {
    running = false;
    taskUnderWay = false;
  }

  /** The next step to do; null if there is none now. */
  Task nextTaskOrNull() {
    taskUnderWay = false;
    if (!isRunnable()) {
      return null;
    }
    boolean again = restart;
    restart = false;
    taskUnderWay = true;
    Waiting next = waiting.poll();

    return new Task(next, attempt, again, dead);
  }

  /**
   * A step was done.
   *
   * @return who wants to hear of it; null for nobody
   */
  Consumer<Answer> done(Task task, Answer answer) {
    taskUnderWay = false;
    if (task.attempt == attempt && !restart) {
      boolean done = !answer.result().needsValues();
      SqlFailure failure = answer.result().failureOrNull();
      disturbed |= failure != null && DISTURBANCES.contains(failure.sqlState());
      stepsDone += done ? 1 : 0;
      if (done && !isReadOnly()) {
        trial = null;
        steps.add(task.operation.step());
        hashes.add(ResultHash.of(answer.result()));
      } else if (!released) {
        give(task.cost);
      }
      return task.operation.lead() ? answers : null;
    }
    return null;
  }

  /** A step that is being done, without the monitor. */
  final class Task {
    private final SessionMessage.Operation operation;
    private final int cost;
    private final int attempt;
    private final boolean again;
    private final boolean lost;
    private volatile boolean tooLarge;

    /** The state of its answer does not tell, because a function can raise that too. */
    private boolean cancelled;

    private Task(Waiting waiting, int attempt, boolean again, boolean lost) {
      this.operation = waiting.operation;
      this.cost = waiting.cost;
      this.attempt = attempt;
      this.again = again;
      this.lost = lost;
    }

    /** Does it, unless it takes too much memory. */
    Answer run() {
      if (lost) {
        return gaveWay();
      }

      try {
        if (again) {
          run.transaction().rewind();
          run = newRun();
        }
        StepResult result = run.next(operation.step(), TransactionRun::givenIds);
        Set<RowLock> locks = run.runner().newLocks();
        if (database.locks().willConflict(locks, beginning.version)) {
          // Found now, the driver can begin again before the application has read anything under
          // the lock.
          run.abort();
          return gaveWay();
        }
        return answer(result);
      } catch (TransactionRun.Disturbed e) {
        if (e.kind() == FailureKind.LOCKED) {
          return failed("40001", "another transaction holds a lock for too long; run it again");
        }
        cancelled = !tooLarge && e.kind() != FailureKind.EXHAUSTED;
        return cancelled
            ? failed("57014", "the statement was cancelled")
            : failed(
                SqlFailure.OUT_OF_MEMORY,
                "the statement takes more memory than a replica has for it; do it in parts");
      } catch (SQLException e) {
        return failed("40001", "the transaction cannot be repeated on this replica; run it again");
      }
    }

    Answer gaveWay() {
      return answer(new StepResult.Failed(SqlFailure.conflict()));
    }

    Answer failed(String sqlState, String message) {
      return answer(new StepResult.Failed(sqlState, message));
    }

    private Answer answer(StepResult result) {
      return new Answer(
          key.number(),
          attempt,
          operation.index(),
          beginning.readOnly ? beginning.version : 0,
          result);
    }
  }

  /** Ends the statement that runs, if one does. Any thread. */
  void cancelRunning() {
    Beginning with = beginning;
    if (with != null) {
      with.transaction.cancel();
    }
  }

  // ---- not running, on the service's thread -------------------------------------------------

  /**
   * The run to go on with, if it has done what the claims begin with, with the same results and
   * without any failure; null if the order has to find out by itself.
   */
  TransactionRun continuedOrNull(List<SqlCommand.Claim> claims) {
    if (dead || restart || run.hasEverFailed() || steps.size() != run.steps()) {
      return null;
    }
    if (steps.size() > claims.size()) {
      return null;
    }
    for (int i = 0; i < steps.size(); i++) {
      SqlCommand.Claim claim = claims.get(i);
      if (!Arrays.equals(hashes.get(i), claim.hash()) || !isSame(steps.get(i), claim.step())) {
        return null;
      }
    }
    return run;
  }

  private static boolean isSame(SqlStep one, SqlStep other) {
    return one == other || Arrays.equals(StepBytes.of(one), StepBytes.of(other));
  }

  /** The locks that its steps have taken here. */
  Set<RowLock> locks() {
    return run.runner().locks();
  }

  Beginning beginning() {
    return beginning;
  }

  /** What it did is undone, and its locks are free; the snapshot stays. */
  void undo() {
    undone = true;
    try {
      beginning.transaction.rewind();
    } catch (SQLException e) {
      // The engine has undone it before, and holds the snapshot elsewhere.
      LOG.debug("{} was undone by its engine", key, e);
    }
  }

  void rollback() {
    beginning.transaction.rollback();
  }
}
