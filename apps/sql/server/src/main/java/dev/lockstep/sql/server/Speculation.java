package dev.lockstep.sql.server;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlVoucher;
import dev.lockstep.sql.message.StepResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that a replica does ahead of the order: steps of transactions that have not been
 * committed, and transactions that only read. Steps run on threads of their own, where they may
 * wait for locks; the service's thread never waits for one of those that is not cancelled.
 *
 * <p>All state, also that of the {@link SpeculativeTransaction}s, is guarded by this object's
 * monitor, but for what a step does while it runs.
 */
final class Speculation implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Speculation.class);

  /** Threads that may do steps; a step that waits for a lock holds one. */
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

  /**
   * How long the service's thread waits for a step before it removes what may be in its way. On a
   * busy machine a step that waits for no lock takes tens of milliseconds, and all that is removed
   * has to be done again.
   */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The same for one that was cancelled. */
  private static final long CANCEL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final int self;
  private final Database database;
  private final Consumer<DatabaseBroken> onBroken;
  private final ExecutorService threads;
  private final ScheduledExecutorService timer;
  private final Map<TransactionKey, SpeculativeTransaction> begun = new LinkedHashMap<>();

  /** Transactions that only read and are older than the lease. Their steps wait for its end. */
  private final Set<SpeculativeTransaction> spared = new HashSet<>();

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
   * Takes a step of a transaction, if there is memory for it. If there is not, the order finds out
   * without this replica what the step and those after it come to.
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
    if (operation.lead()) {
      answers.accept(
          new SessionMessage.Answer(
              operation.transaction(), operation.attempt(), operation.index(), version, refusal));
    }
  }

  void confirm(UUID client, SessionMessage.Confirm confirm) {
    synchronized (this) {
      SpeculativeTransaction transaction =
          begun.get(new TransactionKey(client, confirm.transaction()));
      if (transaction != null) {
        transaction.confirm(confirm.attempt(), confirm.steps());
        wake(transaction);
      }
    }
  }

  /** What the steps of a transaction came to, which is done from now on; null until all are. */
  SpeculativeTransaction.Trial trialOrNull(UUID client, SessionMessage.Vouch of) {
    confirm(client, new SessionMessage.Confirm(of.transaction(), of.attempt(), of.steps()));
    synchronized (this) {
      if (verified && early.wasRolledBack(new TransactionKey(client, of.transaction()))) {
        return new SpeculativeTransaction.Trial(0, SqlVoucher.abstention());
      }
      SpeculativeTransaction transaction = begun.get(new TransactionKey(client, of.transaction()));
      return transaction == null || !verified
          ? null
          : transaction.trialOrNull(of.attempt(), of.steps());
    }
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
    if (verified
        && !paused
        && !closed
        && !spared.contains(transaction)
        && transaction.startRunning()) {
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
        task =
            paused || closed || spared.contains(transaction) ? null : transaction.nextTaskOrNull();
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
        // A bug, or bytes that an engine's driver stumbles over: the transaction is lost, and what
        // the order says of it is found out without it.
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

  /** While the state is unverified, steps wait, and nothing is answered or vouched for. */
  synchronized void setVerified(boolean verified) {
    this.verified = verified;
    workspaces.setVerified(verified);
    reads().forEach(this::endSoon); // verification does not cover their snapshots
    begun.values().forEach(this::wake);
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
    return begun.values().stream().filter(SpeculativeTransaction::isReadOnly).toList();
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
    return transaction != null
        && transaction.isReadOnly()
        && transaction.beginning().version() == version;
  }

  /** The transaction that only reads, if there is one by this name, is over. */
  void endRead(TransactionKey key) {
    synchronized (this) {
      SpeculativeTransaction transaction = begun.get(key);
      if (transaction != null && transaction.isReadOnly()) {
        endSoon(transaction);
      }
    }
  }

  /**
   * Takes a transaction out of here that is rolled back by the order. No step of it runs any more,
   * and sessions that wait for one are told.
   */
  void expel(SpeculativeTransaction transaction) {
    Runnable farewell = () -> {};
    synchronized (this) {
      begun.remove(transaction.key(), transaction);
      transaction.seize();
      if (verified) {
        early.rollBack(transaction.key());
        farewell = transaction.answersToWaiting();
      }
      transaction.release();
    }
    awaitStep(transaction, true);
    farewell.run();
  }

  /**
   * Takes a transaction out of here, to be committed. No step of it runs any more; one that ran has
   * come to its end.
   */
  void seize(SpeculativeTransaction transaction) {
    synchronized (this) {
      begun.remove(transaction.key(), transaction);
      transaction.seize();
      transaction.release();
    }
    awaitStep(transaction, false);
  }

  /** Waits until no step of a transaction runs that was taken out of here. */
  private void awaitStep(SpeculativeTransaction transaction, boolean cancel) {
    if (!endsWithin(transaction, cancel, cancel ? CANCEL_NANOS : GRACE_NANOS)) {
      // It may wait for a lock of one that will not go away before this one is done. There may also
      // be some who wait for its own locks.
      stopOthers(() -> !transaction.isRunning());
      try {
        endsWithin(transaction, cancel, Long.MAX_VALUE);
      } finally {
        resume();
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

  /**
   * From here on until {@link #resume} no steps are done, and no transaction ahead of the order
   * holds a lock: those that did have lost what they did.
   */
  void exclusive() {
    stopOthers(() -> false);
  }

  /**
   * As {@link #exclusive}, but no longer than needed.
   *
   * @param enough whether it does not matter any more who still holds locks
   */
  void stopOthers(BooleanSupplier enough) {
    workspaces.giveWay();
    stopSnapshotTransactions(enough);
  }

  /** The same, but {@link Workspaces} go on. */
  void stopSnapshotTransactions(BooleanSupplier enough) {
    List<SpeculativeTransaction> inTheWay = new ArrayList<>();
    synchronized (this) {
      paused = true;
      for (SpeculativeTransaction each : begun.values()) {
        if (each.mayHoldLocks()) {
          each.markDead();
          inTheWay.add(each);
        }
      }
    }
    if (!inTheWay.isEmpty()) {
      LOG.debug("replica {}: {} transactions gave way to the order", self, inTheWay.size());
      free(inTheWay, enough);
    }
  }

  /** To be closed after statements of the order that are done without {@link #exclusive}. */
  Watch watch() {
    return new Watch(this, timer);
  }

  synchronized void resume() {
    paused = false;
    begun.values().forEach(this::wake);
  }

  /**
   * Their locks are free; their snapshots stay. Those of which no step runs come first: the others
   * may wait for them.
   */
  private void free(List<SpeculativeTransaction> all, BooleanSupplier enough) {
    List<SpeculativeTransaction> left = new ArrayList<>(all);
    while (!left.isEmpty()) {
      List<SpeculativeTransaction> ready;
      synchronized (this) {
        if (enough.getAsBoolean()) {
          return;
        }
        ready = left.stream().filter(each -> !each.isRunning()).toList();
        if (ready.isEmpty()) {
          left.forEach(SpeculativeTransaction::cancelRunning);
          await(5);
        }
      }
      ready.forEach(SpeculativeTransaction::undo);
      left.removeAll(ready);
    }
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
   * A lease begins. Those that only read keep their snapshots, unless a step of theirs goes on for
   * long.
   */
  synchronized void spareReads() {
    spared.addAll(reads());
    long until = System.nanoTime() + GRACE_NANOS;
    List.copyOf(spared).stream()
        .filter(each -> !endsWithin(each, false, until - System.nanoTime()))
        .forEach(spared::remove);
  }

  /** The lease is over. */
  synchronized void resumeReads() {
    spared.clear();
    begun.values().forEach(this::wake);
  }

  /** All transactions are over, also those that a lease has spared. */
  void abandonSpared() {
    synchronized (this) {
      spared.clear();
    }
    workspaces.endAll();
    abandonAll();
  }

  /** All transactions are over, but for the snapshots that a lease spares. */
  void abandonAll() {
    workspaces.makeWay();
    List<SpeculativeTransaction> all;
    synchronized (this) {
      all = begun.values().stream().filter(each -> !spared.contains(each)).toList();
      begun.values().retainAll(spared);
      all.forEach(SpeculativeTransaction::markDead);
      if (verified && !closed) {
        all.forEach(each -> early.rollBack(each.key()));
      }
      all.forEach(SpeculativeTransaction::release);
    }
    free(all, () -> false);
    all.forEach(SpeculativeTransaction::rollback);
    synchronized (this) {
      Monitors.await(this, () -> stopping == 0);
    }
  }

  /** The open transactions have lost their steps. Their sessions are told to begin again. */
  synchronized void disownAll() {
    if (verified) {
      begun.keySet().forEach(early::rollBack);
    }
  }

  /** Ends all transactions and the threads. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      early.clear();
    }
    abandonSpared();
    workspaces.close();
    threads.shutdown();
    timer.shutdown();
    memory.close();
  }
}
