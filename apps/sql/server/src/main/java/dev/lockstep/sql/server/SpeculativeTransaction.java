package dev.lockstep.sql.server;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction that only reads. Guarded by the monitor of its {@link Speculation}; while {@link
 * #isRunning}, the engine's transaction belongs to the thread that runs it.
 */
final class SpeculativeTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(SpeculativeTransaction.class);

  /**
   * What a transaction begins with.
   *
   * @param version how many were committed before
   */
  record Beginning(
      TransactionKey key,
      EngineTransaction transaction,
      String schema,
      Plan.Circumstances circumstances,
      long version) {}

  /** What a session is told of a transaction that the group has ended. */
  static final StepResult.Failed ENDED =
      new StepResult.Failed(
          new SqlFailure(
              "40001",
              SqlFailure.ENDED_BY_GROUP,
              "the transaction was rolled back, because a definition or a checkpoint came between; run it again"));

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

  private int stepsDone;

  private Beginning beginning;
  private long begunNanos;
  private long renewedNanos;
  private Database database;
  private TransactionRun run;
  private Consumer<Answer> answers;
  private int attempt;
  private boolean restart;

  private boolean running;
  private boolean dead;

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
        database, beginning.transaction, beginning.schema, beginning.circumstances);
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

  void markDead() {
    dead = true;
  }

  /** A statement that was cancelled, but not by its client, is one to be run again. */
  Answer toTell(Task task, Answer answer) {
    return !task.cancelled || !dead && cancelledByClient ? answer : task.gaveWay();
  }

  /** Its steps need no memory any more. */
  void release() {
    waiting.clear();
    give(held);
    released = true;
  }

  private void give(long cost) {
    budget.give(key.client(), cost);
    held -= cost;
  }

  /**
   * Takes the next step; one that was sent twice, or of which those before were lost, is nothing.
   *
   * @param cost what it takes of the budget, which has room for it
   */
  void take(SessionMessage.Operation operation, int cost, Consumer<Answer> to) {
    if (released || operation.attempt() < attempt) {
      return;
    }
    if (operation.attempt() > attempt) {
      attempt = operation.attempt();
      waiting.clear();

      stepsDone = 0;

      give(held);

      restart = true;
    }
    answers = to;
    int next = stepsDone + waiting.size() + (isTaskUnderWay() ? 1 : 0);
    if (operation.index() != next) {
      return;
    }
    if (Export.requestOf(operation.step()) != null) {
      renewedNanos = System.nanoTime();
    }
    budget.take(key.client(), cost);
    held += cost;
    waiting.add(new Waiting(operation, cost));
  }

  private boolean isTaskUnderWay() {
    return running && taskUnderWay && !restart;
  }

  private boolean taskUnderWay;

  private boolean isRunnable() {
    return run != null && !waiting.isEmpty();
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
      stepsDone++;
      if (!released) {
        give(task.cost);
      }
      return answers;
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
    Answer run(MemoryGuard memory) {
      if (lost) {
        return gaveWay();
      }
      memory.begin(this::endTooLarge);
      try {
        if (again) {
          run.transaction().rewind();
          run = newRun();
        }
        return answer(run.next(operation.step()));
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
      } finally {
        memory.end();
      }
    }

    /** Any thread. */
    private void endTooLarge() {
      tooLarge = true;
      cancelRunning();
    }

    Answer gaveWay() {
      return answer(new StepResult.Failed(SqlFailure.conflict()));
    }

    Answer failed(String sqlState, String message) {
      return answer(new StepResult.Failed(sqlState, message));
    }

    private Answer answer(StepResult result) {
      return new Answer(key.number(), attempt, operation.index(), beginning.version, result);
    }
  }

  /** As {@link #cancelRunning}, and the client gets {@code 57014}. */
  void cancelForClient() {
    cancelledByClient = true;
    cancelRunning();
  }

  /** Ends the statement that runs, if one does. Any thread. */
  void cancelRunning() {
    Beginning with = beginning;
    if (with != null) {
      with.transaction.cancel();
    }
  }

  // ---- not running, on the service's thread -------------------------------------------------

  Beginning beginning() {
    return beginning;
  }

  void rollback() {
    beginning.transaction.rollback();
  }
}
