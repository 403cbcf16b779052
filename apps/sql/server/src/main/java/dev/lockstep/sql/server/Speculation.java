package dev.lockstep.sql.server;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.StepResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that a replica does ahead of the order: transactions that only read, and its {@link
 * Workspaces}. Steps run on threads of their own; the service's thread never waits for one of those
 * that is not cancelled.
 *
 * <p>All state, also that of the {@link SpeculativeTransaction}s, is guarded by this object's
 * monitor, but for what a step does while it runs.
 */
final class Speculation implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Speculation.class);

  /** Threads that may do steps. */
  private static final int THREADS_MAX = 256;

  /** Transactions that only read, of all clients and of one. Each holds a connection. */
  private static final int READS_MAX = 300;

  static final int READS_PER_CLIENT_MAX = 150;

  private static final StepResult.Failed TOO_MANY_READS =
      new StepResult.Failed(
          "53300",
          "too many transactions read at a time: at most "
              + READS_PER_CLIENT_MAX
              + " of one client");

  private static final int SWEEP_SECONDS = 5;

  /** What a step takes beside its bytes. */
  private static final int STEP_OVERHEAD_BYTES = 256;

  /** How long the order waits for a step before it ends its transaction. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final int self;
  private final Database database;
  private final Consumer<DatabaseBroken> onBroken;
  private final ExecutorService threads;
  private final ScheduledExecutorService timer;
  private final Map<TransactionKey, SpeculativeTransaction> begun = new LinkedHashMap<>();

  private final EarlySteps early;
  private final SpeculationBudget budget;
  private final MemoryGuard memory = new MemoryGuard();
  private final Workspaces workspaces;
  private boolean verified = true;

  private boolean paused;
  private boolean closed;

  /** Transactions that other threads are still rolling back. */
  private int stopping;

  Speculation(
      int self,
      Database database,
      Verification verification,
      SqlSettings settings,
      SpeculationBudget budget,
      Consumer<DatabaseBroken> onBroken,
      Thread.UncaughtExceptionHandler onError) {
    workspaces =
        new Workspaces(self, database, verification, settings, budget, memory, onBroken, onError);
    this.self = self;
    this.budget = budget;
    this.database = database;
    this.onBroken = onBroken;
    early = new EarlySteps(budget);
    timer = FewThreads.timer(FewThreads.daemons(() -> "lockstep-" + self + "-sql-watch", onError));
    AtomicInteger number = new AtomicInteger();
    ThreadFactory factory =
        FewThreads.daemons(() -> "lockstep-" + self + "-sql-" + number.incrementAndGet(), onError);
    threads = FewThreads.upTo(THREADS_MAX, factory);
    timer.scheduleWithFixedDelay(
        () -> sweep(System.nanoTime()), SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
  }

  Database database() {
    return database;
  }

  Workspaces workspaces() {
    return workspaces;
  }

  // ---- sessions: any thread -----------------------------------------------------------------

  /**
   * Takes a step of a transaction, if there is memory for it.
   *
   * @param bytes of the message
   * @param answers where to say what came of it; any thread
   */
  void operation(
      UUID client,
      SessionMessage.Operation operation,
      int bytes,
      Consumer<SessionMessage.Answer> answers) {
    StepResult.Failed refusal;
    long version = 0;
    TransactionKey key = new TransactionKey(client, operation.transaction());
    synchronized (this) {
      if (early.wasRolledBack(key)) {
        refusal = SpeculativeTransaction.ENDED;
      } else if (early.refusedAtOrNull(key) != null) {
        refusal = TOO_MANY_READS;
        version = early.refusedAtOrNull(key);
      } else {
        SpeculativeTransaction transaction =
            closed || begun.containsKey(key) ? begun.get(key) : early.of(key);
        if (transaction == null) {
          return;
        }
        int cost = bytes + STEP_OVERHEAD_BYTES;
        if (budget.hasRoom(client, cost)) {
          transaction.take(operation, cost, answers);
          wake(transaction);
          return;
        }
        refusal = SpeculationBudget.NO_ROOM;
      }
    }
    answers.accept(
        new SessionMessage.Answer(
            operation.transaction(), operation.attempt(), operation.index(), version, refusal));
  }

  void cancel(UUID client, long number) {
    SpeculativeTransaction transaction;
    synchronized (this) {
      transaction = begun.get(new TransactionKey(client, number));
    }
    if (transaction != null) {
      transaction.cancelForClient();
    }
  }

  /** A transaction that only reads is over. */
  synchronized void end(UUID client, long number) {
    endRead(new TransactionKey(client, number));
    early.end(new TransactionKey(client, number));
  }

  /** A client has no connection any more: what it only read is over. */
  void gone(UUID client) {
    synchronized (this) {
      early.gone(client);
      reads().stream().filter(each -> each.key().client().equals(client)).forEach(this::endSoon);
    }
  }

  private void endSoon(SpeculativeTransaction transaction) {
    begun.remove(transaction.key(), transaction);
    transaction.markDead();
    transaction.release();
    if (!closed) {
      stopping++;
      threads.execute(() -> stop(transaction));
    }
  }

  // ---- steps --------------------------------------------------------------------------------

  /** Has a thread do what can be done. */
  private void wake(SpeculativeTransaction transaction) {
    if (verified && !closed && !paused && transaction.startRunning()) {
      threads.execute(() -> run(transaction));
    }
  }

  /** An error stops the replica, whose end must not wait for this thread. */
  private void run(SpeculativeTransaction transaction) {
    try {
      runSteps(transaction);
    } catch (RuntimeException | Error e) {
      synchronized (this) {
        transaction.markDead();
        transaction.stopRunning();
        notifyAll();
      }
      throw e;
    }
  }

  private void runSteps(SpeculativeTransaction transaction) {
    while (true) {
      SpeculativeTransaction.Task task;
      synchronized (this) {
        task = closed || paused ? null : transaction.nextTaskOrNull();
        if (task == null) {
          transaction.stopRunning();
          notifyAll();
          return;
        }
      }
      SessionMessage.Answer answer = null;
      DatabaseBroken broken = null;
      try {
        answer = task.run(memory);
      } catch (DatabaseBroken e) {
        broken = e;
      } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
        // A bug, or bytes that an engine's driver stumbles over.

        LOG.error("replica {}: a step of {} failed", self, transaction.key(), e);
        answer = task.failed("XX000", "the replica failed to do the step: " + e);
      }
      Consumer<SessionMessage.Answer> to = null;
      synchronized (this) {
        if (broken != null) {
          transaction.markDead();
          transaction.stopRunning();
          notifyAll();
        } else {
          answer = transaction.toTell(task, answer);
          to = transaction.done(task, answer);
        }
      }
      if (broken != null) {
        onBroken.accept(broken);
        return;
      }
      if (to != null) {
        to.accept(answer);
      }
    }
  }

  // ---- the service's thread -----------------------------------------------------------------

  /** While the state is unverified, nothing is answered. */
  synchronized void setVerified(boolean verified) {
    this.verified = verified;
    workspaces.setVerified(verified);
    reads().forEach(this::endSoon); // verification does not cover their snapshots
  }

  synchronized boolean isVerified() {
    return verified;
  }

  /** A transaction has its snapshot; steps that came before are done now. */
  SpeculativeTransaction begin(SpeculativeTransaction.Beginning beginning) {
    synchronized (this) {
      SpeculativeTransaction transaction = early.take(beginning.key());
      transaction.begin(beginning, database);
      begun.put(beginning.key(), transaction);
      wake(transaction);
      return transaction;
    }
  }

  /**
   * Whether a transaction that only reads may begin; not if there are too many, of this client or
   * in all. The oldest without a step gives way, because a replica that catches up begins many that
   * are long over.
   */
  synchronized boolean makesRoomForRead(UUID client) {
    List<SpeculativeTransaction> all = reads();
    List<SpeculativeTransaction> own =
        all.stream().filter(each -> each.key().client().equals(client)).toList();
    if (all.size() < READS_MAX && own.size() < READS_PER_CLIENT_MAX) {
      return true;
    }
    Optional<SpeculativeTransaction> unused =
        (own.size() < READS_PER_CLIENT_MAX ? all : own)
            .stream().filter(SpeculativeTransaction::isUnused).findFirst();
    unused.ifPresent(this::endSoon);
    return unused.isPresent();
  }

  /** Its steps fail, as of this version. A session repeats one that has come already. */
  synchronized void refuseRead(TransactionKey key, long version) {
    early.refuse(key, version);
  }

  private List<SpeculativeTransaction> reads() {
    return List.copyOf(begun.values());
  }

  /** Ends those that only read and whose time is over. Any thread. */
  synchronized void sweep(long nanos) {
    reads().stream().filter(each -> each.isStale(nanos)).forEach(this::endSoon);
  }

  /** Whether a transaction that only reads is over, whether or not it has begun here. */
  synchronized boolean wasOver(TransactionKey key) {
    return early.wasOver(key);
  }

  /**
   * Whether there is a transaction that only reads by this name, with what was committed until now.
   * One whose beginning comes a second time, in the order, goes on with the steps that it has done.
   */
  synchronized boolean reads(TransactionKey key, long version) {
    SpeculativeTransaction transaction = begun.get(key);
    return transaction != null && transaction.beginning().version() == version;
  }

  /** The transaction that only reads, if there is one by this name, is over. */
  void endRead(TransactionKey key) {
    synchronized (this) {
      SpeculativeTransaction transaction = begun.get(key);
      if (transaction != null) {
        endSoon(transaction);
      }
    }
  }

  private synchronized boolean endsWithin(
      SpeculativeTransaction transaction, boolean cancel, long nanos) {
    long since = System.nanoTime();
    while (transaction.isRunning() && System.nanoTime() - since < nanos) {
      if (cancel) {
        transaction.cancelRunning();
      }
      await(5);
    }
    return !transaction.isRunning();
  }

  private void stop(SpeculativeTransaction transaction) {
    try {
      endsWithin(transaction, true, Long.MAX_VALUE);
      transaction.rollback();
    } finally {
      synchronized (this) {
        stopping--;
        notifyAll();
      }
    }
  }

  /** With the monitor. */
  private void await(long millis) {
    try {
      wait(millis);
    } catch (InterruptedException e) {
      // The service's thread is interrupted only when the process ends.
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a step of a transaction was ending", e);
    }
  }

  /**
   * No step runs until {@link #resumeReads}. Transactions keep their snapshots, unless a step of
   * theirs goes on for long.
   */
  void pauseReads() {
    List<SpeculativeTransaction> slow;
    synchronized (this) {
      paused = true;
      long until = System.nanoTime() + GRACE_NANOS;
      slow =
          reads().stream()
              .filter(each -> !endsWithin(each, false, until - System.nanoTime()))
              .toList();
    }
    end(slow);
  }

  synchronized void resumeReads() {
    paused = false;
    begun.values().forEach(this::wake);
  }

  /** All transactions that only read are over. */
  void endReads() {
    List<SpeculativeTransaction> all;
    synchronized (this) {
      all = reads();
    }
    end(all);
  }

  private void end(List<SpeculativeTransaction> some) {
    List<SpeculativeTransaction> all;
    synchronized (this) {
      all = some.stream().filter(each -> begun.remove(each.key(), each)).toList();
      all.forEach(SpeculativeTransaction::markDead);
      if (verified && !closed) {
        all.forEach(each -> early.rollBack(each.key()));
      }
      all.forEach(SpeculativeTransaction::release);
    }
    all.forEach(each -> endsWithin(each, true, Long.MAX_VALUE));
    all.forEach(SpeculativeTransaction::rollback);
    synchronized (this) {
      Monitors.await(this, () -> stopping == 0);
    }
  }

  /** Ends all transactions and the threads. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      early.clear();
    }
    workspaces.close();
    endReads();
    threads.shutdown();
    timer.shutdown();
    memory.close();
  }
}
