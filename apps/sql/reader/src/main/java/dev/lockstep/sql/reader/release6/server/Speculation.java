package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.SessionMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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

  private static final int SWEEP_SECONDS = 5;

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
      Consumer<DatabaseBroken> onBroken) {

    this.self = self;
    this.budget = budget;
    this.database = database;
    this.onBroken = onBroken;
    early = new EarlySteps(budget);
    timer =
        Executors.newSingleThreadScheduledExecutor(
            FewThreads.daemons(() -> "lockstep-" + self + "-sql-watch"));
    AtomicInteger number = new AtomicInteger();
    ThreadFactory factory =
        FewThreads.daemons(() -> "lockstep-" + self + "-sql-" + number.incrementAndGet());
    threads = FewThreads.upTo(THREADS_MAX, factory);
    timer.scheduleWithFixedDelay(
        () -> sweep(System.nanoTime()), SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
  }

  Database database() {
    return database;
  }

  // ---- sessions: any thread -----------------------------------------------------------------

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

  private void run(SpeculativeTransaction transaction) {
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
        answer = task.run();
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
    abandonAll();
  }

  /** All transactions are over, but for the snapshots that a lease spares. */
  void abandonAll() {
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
    threads.shutdown();
    timer.shutdown();
  }
}
