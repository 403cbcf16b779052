package dev.lockstep.sql.server.transaction;

import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.Standing;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.SqlSettings;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Failures;
import dev.lockstep.sql.server.state.FewThreads;
import dev.lockstep.sql.server.state.TransactionKey;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactions that this replica runs for their committees, each on a thread of its own while
 * it has a request. The order never waits for one that it has not stopped. All state is guarded by
 * this object's monitor, but for the workspace of a running request.
 */
@NullMarked
public final class Workspaces implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Workspaces.class);

  private static final int OVER_MAX = 4096;
  private static final long TICK_MILLIS = 20;

  /** Each export keeps a page and a batch of rows in the heap until its next request. */
  private static final int EXPORTS_MAX = 16;

  private static final int EXPORTS_PER_CLIENT_MAX = 4;

  private static final StepResult TOO_MANY_EXPORTS =
      new StepResult.Failed(
          "53300",
          "too many exports are open: at most %d, and %d of one client; try again later"
              .formatted(EXPORTS_MAX, EXPORTS_PER_CLIENT_MAX));

  /** How long a request waits for commits that this replica lacks, and for its pin. */
  private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** How long the order waits for a statement that begins at a pin. By then it has its snapshot. */
  private static final long HEAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Of a snapshot that no request has asked for. Replicas outside the committee keep it in case
   * they are needed.
   */
  private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final class Slot {
    private final TransactionKey key;
    private final Workspace workspace = new Workspace(database, host);
    private final long madeNanos = System.nanoTime();
    private final DiskGuard.Account disk = host.disk().new Account();
    private @Nullable WorkspaceOwner owner;
    private @Nullable WorkspaceTask task;
    private @Nullable WorkspaceTask running;
    private boolean hasThread;
    private boolean isExport;

    /** Whether the order has passed the pin of its snapshot, which may be gone since. */
    private boolean wasPinned;

    private int pinnedAttempt;
    private long pinnedVersion;
    private int attempt;

    /** How many other statements need its present one undone. */
    private int pauses;

    Slot(TransactionKey key) {
      this.key = key;
    }

    boolean isEnding() {
      return task != null && task.request.work() instanceof End;
    }
  }

  private final int self;
  private final Database database;
  private final Verification verification;
  private final SqlSettings settings;
  private final SpeculationBudget budget;
  private final MemoryGuard memory = new MemoryGuard();
  private final Consumer<DatabaseBroken> onBroken;
  private final ExecutorService threads;
  private final ScheduledExecutorService timer;
  private final WorkspaceHost host;
  private final Map<TransactionKey, Slot> slots = new LinkedHashMap<>();
  private final Set<TransactionKey> over = new LinkedHashSet<>();

  private volatile @Nullable Standing standing;

  private boolean isHeld;
  private boolean isVerified = true;
  private boolean isTicking;
  private boolean isClosed;

  public Workspaces(
      int self,
      Database database,
      Verification verification,
      SqlSettings settings,
      SpeculationBudget budget,
      Consumer<DatabaseBroken> onBroken,
      Thread.UncaughtExceptionHandler onError) {
    this.self = self;
    this.database = database;
    this.verification = verification;
    this.settings = settings;
    this.budget = budget;
    host = new WorkspaceHost(database.engine());
    this.onBroken = onBroken;
    AtomicInteger number = new AtomicInteger();
    threads =
        FewThreads.upTo(
            2 * settings.transactionsMax(),
            FewThreads.daemons(
                () -> "lockstep-" + self + "-sql-work-" + number.incrementAndGet(), onError));
    timer = FewThreads.timer(FewThreads.daemons(() -> "lockstep-" + self + "-sql-locks", onError));
  }

  public Database database() {
    return database;
  }

  public WorkspaceHost host() {
    return host;
  }

  /** Null while this replica has nothing to say. */
  public synchronized @Nullable Standing standing() {
    Standing now = isVerified ? standing : null;
    return now == null
        ? null
        : new Standing(
            now.version(),
            Math.max(now.timeMicros(), ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now())),
            now.notified(),
            now.turn(),
            now.replicas());
  }

  /** Takes a client's request. Any thread. */
  public void request(UUID client, WorkspaceOwner owner, WorkspaceTask task) {
    Reply refusal =
        take(new TransactionKey(client, task.request.header().transaction()), owner, task);
    if (refusal != null) {
      reply(task, refusal);
    }
  }

  private synchronized @Nullable Reply take(
      TransactionKey key, WorkspaceOwner owner, WorkspaceTask task) {
    Request request = task.request;
    boolean ends = request.work() instanceof End;
    Slot slot = slots.get(key);
    if (ends) {
      remember(key);
    }
    if (slot == null && (ends || over.contains(key) || standing() == null || isClosed)) {
      return Reply.of(request, ends ? State.DONE : over.contains(key) ? State.GONE : State.AGAIN);
    } else if (slot != null && slot.isEnding() && !ends) {
      // It would run in a workspace that has left the slots, where nothing could end it.
      return Reply.of(request, State.GONE);
    } else if (slot == null && !makesRoom(key.client())) {
      return Reply.of(request, State.DONE, 0, tooMany(), Notes.NONE);
    } else if (!ends && !budget.hasRoom(key.client(), task.bytes)) {
      return Reply.of(request, State.DONE, 0, SpeculationBudget.NO_ROOM, Notes.NONE);
    } else if (task.exportPage >= 0 && !hasRoomForExport(key)) {
      return Reply.of(request, State.DONE, 0, TOO_MANY_EXPORTS, Notes.NONE);
    }
    Slot taker = slot == null ? add(key) : slot;
    if (request.attempt() > taker.attempt) {
      taker.attempt = request.attempt();
      taker.owner = owner;
      taker.isExport |= task.exportPage >= 0;

      setTask(taker, task);
      if (!taker.hasThread && !isClosed) {
        taker.hasThread = true;
        threads.execute(() -> serve(taker));
      }
    }
    return null;
  }

  private StepResult tooMany() {
    return new StepResult.Failed(
        "53300",
        "too many transactions are open: at most "
            + settings.transactionsMax()
            + ", and "
            + settings.transactionsPerClientMax()
            + " of one client");
  }

  private void setTask(Slot slot, @Nullable WorkspaceTask task) {
    if (slot.task != null) {
      budget.give(slot.key.client(), slot.task.bytes);
    }
    if (task != null) {
      budget.take(slot.key.client(), task.bytes);
    }
    if (slot.running != null) {
      slot.running.stop(WorkspaceTask.Stop.INTERRUPTED);
    }
    slot.task = task;
    notifyAll();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // it runs until the timer ends
  private Slot add(TransactionKey key) {
    if (!isTicking) {
      isTicking = true;
      timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }
    Slot slot = new Slot(key);
    slots.put(key, slot);
    return slot;
  }

  /**
   * Snapshots that nobody has used give way, the oldest first. A replay leaves those of
   * transactions that were rolled back.
   */
  private boolean makesRoom(UUID client) {
    for (Iterator<Slot> oldest = slots.values().iterator();
        oldest.hasNext() && !hasRoom(client); ) {
      Slot slot = oldest.next();
      if (slot.owner == null && !slot.hasThread) {
        oldest.remove();
        slot.workspace.end();
      }
    }
    return hasRoom(client);
  }

  private boolean hasRoom(UUID client) {
    return slots.size() < settings.transactionsMax()
        && slots.keySet().stream().filter(key -> key.client().equals(client)).count()
            < settings.transactionsPerClientMax();
  }

  private boolean hasRoomForExport(TransactionKey key) {
    List<UUID> exporters =
        slots.values().stream()
            .filter(slot -> slot.isExport && !slot.isEnding() && !slot.key.equals(key))
            .map(slot -> slot.key.client())
            .toList();
    return exporters.size() < EXPORTS_MAX
        && Collections.frequency(exporters, key.client()) < EXPORTS_PER_CLIENT_MAX;
  }

  private void remember(TransactionKey key) {
    over.add(key);
    if (over.size() > OVER_MAX) {
      over.remove(over.iterator().next());
    }
  }

  private static void reply(WorkspaceTask task, Reply reply) {
    if (task.request.attempt() != Request.UNANSWERED) {
      task.replies.accept(reply);
    }
  }

  /** An error stops the replica, whose end must not wait for this thread. */
  private void serve(Slot slot) {
    try {
      serveTasks(slot);
    } catch (RuntimeException | Error e) {
      synchronized (this) {
        slot.running = null;
        notifyAll();
      }
      throw e;
    }
  }

  private void serveTasks(Slot slot) {
    while (true) {
      WorkspaceTask task;
      State refusal;
      long version;
      synchronized (this) {
        task = slot.task;
        if (task == null) {
          slot.hasThread = false;
          return;
        }
        refusal = awaitTurn(slot, task);
        if (!task.equals(slot.task)) {
          continue;
        }
        task.reset(WorkspaceTask.Stop.INTERRUPTED);
        task.reset(WorkspaceTask.Stop.TOO_LARGE);
        task.reset(WorkspaceTask.Stop.TOO_MUCH_DISK);
        slot.running = refusal == null ? task : null;
        version = versionFor(slot, task);
      }
      Reply reply =
          refusal == null ? carryOut(slot, task, version) : Reply.of(task.request, refusal);
      synchronized (this) {
        slot.running = null;

        if (reply != null && task.equals(slot.task)) {
          setTask(slot, null);
        }
        if (task.request.work() instanceof End
            || (task.isQuery() && slot.task == null && slot.workspace.engineOrNull() == null)) {
          slots.remove(slot.key, slot);
        }
        notifyAll();
      }
      if (reply != null) {
        reply(task, reply);
      }
    }
  }

  private long versionFor(Slot slot, WorkspaceTask task) {
    if (!(task.request.work() instanceof Run run) || standing == null) {
      return 0;
    }
    return run.turn() == Turn.LEAD || run.turn() == Turn.QUERY
        ? standing.version()
        : run.turn() == Turn.TOGETHER ? slot.pinnedVersion : run.version();
  }

  /**
   * Waits until the task may use the engine, or another has taken its place. Returns why it is
   * refused, if it is.
   */
  private @Nullable State awaitTurn(Slot slot, WorkspaceTask task) {
    Request request = task.request;
    long since = System.nanoTime();

    while (task.equals(slot.task)) {
      Standing now = standing();

      boolean waits = isHeld || host.overlaps().isOpen() || slot.pauses > 0;
      if (request.work() instanceof End && !isHeld) {
        return null;
      } else if (!waits && now != null) {
        Header header = request.header();
        boolean awaitsSnapshot =
            header.isPinned() && !slot.wasPinned && now.version() <= header.snapshot();
        boolean isBehind =
            request.work() instanceof Run run
                && (run.turn() == Turn.TOGETHER
                    ? slot.pinnedAttempt != request.attempt()
                    : now.version() < run.version());
        if (!awaitsSnapshot && !isBehind) {
          return null;
        }
      }
      if (waits) {
        since = System.nanoTime();
      } else if (System.nanoTime() - since > BEHIND_NANOS) {
        return State.AGAIN;
      }
      await(TICK_MILLIS * 10);
    }
    return null;
  }

  private @Nullable Reply carryOut(Slot slot, WorkspaceTask task, long version) {
    memory.begin(() -> task.stop(WorkspaceTask.Stop.TOO_LARGE));
    try {
      WorkspaceRequest request =
          new WorkspaceRequest(
              database, verification, host, slot.key.client(), slot.workspace, task);
      Reply reply = request.carryOut(version);
      List<Slot> waiting =
          reply != null
                  && (reply.notes().has(Notes.Flag.SKIPS) || reply.state() == State.BLOCKED)
                  && task.request.work() instanceof Run run
                  && (run.turn() == Turn.TOGETHER || run.turn() == Turn.PROBE)
              ? pauseWaiting()
              : List.of();
      try {
        task.reset(WorkspaceTask.Stop.BLOCKED);
        return waiting.isEmpty() ? reply : request.carryOut(version);
      } finally {
        unpause(waiting);
      }
    } catch (DatabaseBroken e) {
      onFailure(slot, e);
    } catch (SQLException e) {
      if (database.engine().kindOf(e) == Engine.FailureKind.FATAL) {
        onFailure(slot, new DatabaseBroken("the database failed", e));
      } else if (database.engine().kindOf(e) == Engine.FailureKind.STATEMENT) {
        return lost(
            slot, task, Failures.of(database, e)); // such as a setting that it does not take
      }
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      LOG.debug("replica {}: a step of {} failed", self, slot.key, e);
      return lost(slot, task, Failures.internal(e));
    } finally {
      memory.end();
    }
    undo(slot);
    return Reply.of(task.request, State.AGAIN);
  }

  /** A session that the server has ended takes only its own transaction with it. */
  private void onFailure(Slot slot, DatabaseBroken failure) {
    PostgresWorkspace engine = slot.workspace.engineOrNull();
    if (engine == null || engine.isAlive()) {
      onBroken.accept(failure);
    } else {
      LOG.warn("replica {}: the database has ended the session of {}", self, slot.key, failure);
    }
  }

  /**
   * Undoes the statements that wait. Only the master has the locks that they have taken so far, so
   * the others neither skip those rows nor meet those locks.
   */
  private List<Slot> pauseWaiting() throws SQLException {
    Set<Integer> blocked = database.workspaces().blocked();
    List<Slot> waiting;
    synchronized (this) {
      waiting =
          slots.values().stream()
              .filter(slot -> slot.running != null && slot.running.waitsAmong(blocked))
              .toList();
      waiting.forEach(slot -> slot.pauses++);
    }
    awaitStopped(waiting);
    return waiting;
  }

  private synchronized void unpause(List<Slot> waiting) {
    waiting.forEach(slot -> slot.pauses--);
    notifyAll();
  }

  private Reply lost(Slot slot, WorkspaceTask task, SqlFailure failure) {
    undo(slot);
    return Reply.of(task.request, State.DONE, 0, new StepResult.Failed(failure), Notes.NONE);
  }

  /** Frees the locks of a transaction that has not asked for that. */
  private static void undo(Slot slot) {
    slot.workspace.giveUpLocks();
    slot.workspace.undoAll();
  }

  /** Ends statements that are to stop or must not wait, and transactions whose clients are gone. */
  private void tick() {
    long now = System.nanoTime();
    host.disk().look();
    List<WorkspaceTask> running = new ArrayList<>();
    synchronized (this) {
      for (Slot slot : List.copyOf(slots.values())) {
        if (now - (slot.owner == null ? slot.madeNanos + UNUSED_NANOS : slot.owner.expiryNanos())
            > 0) {
          expire(slot);
        }
        boolean takesTooMuch = slot.disk.charge(slot.running != null);
        if (slot.running != null) {
          running.add(slot.running);
          if (takesTooMuch) {
            slot.running.stop(WorkspaceTask.Stop.TOO_MUCH_DISK);
          }
        }
      }
    }
    try {
      Set<Integer> blocked =
          running.stream().anyMatch(task -> task.isDue(now))
              ? database.workspaces().blocked()
              : Set.of();
      running.stream()
          .filter(task -> task.look(blocked, now))
          .forEach(task -> reply(task, Reply.of(task.request, State.WAITING)));
    } catch (SQLException e) {
      LOG.debug("replica {} cannot tell which statements wait for locks", self, e);
    }
    running.forEach(WorkspaceTask::cancelIfStopped);
  }

  /** Ends a transaction although its client has not asked for that. */
  private void expire(Slot slot) {
    if (slot.attempt != Request.UNANSWERED && !isClosed) {
      Header header =
          new Header(
              slot.key.number(),
              Isolation.READ_COMMITTED,
              false,
              false,
              Header.NO_SNAPSHOT,
              0,
              0,
              0);
      slot.attempt = Request.UNANSWERED;
      setTask(
          slot,
          new WorkspaceTask(
              new Request(header, slot.attempt, SessionMessage.Position.START, new End(true)),
              0,
              false,
              reply -> {}));
      if (!slot.hasThread) {
        slot.hasThread = true;
        threads.execute(() -> serve(slot));
      }
    }
  }

  @SuppressWarnings("WaitNotInLoop") // its callers loop
  private void await(long millis) {
    try {
      wait(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a statement was waiting or ending", e);
    }
  }

  // ---- for the order

  /**
   * A command is over, and requests go on. The standing is null while the engine lacks the state,
   * as before its migration.
   */
  public synchronized void resume(@Nullable Standing now) {
    standing = now;
    isHeld = isClosed;
    host.settle(now == null ? 0 : now.version());

    notifyAll();
  }

  public synchronized boolean isVerified() {
    return isVerified;
  }

  /** While the state is unverified, nothing is answered. */
  public synchronized void setVerified(boolean verified) {
    isVerified = verified;
    notifyAll();
  }

  /** Takes a transaction's snapshot. */
  public void pin(TransactionKey key, long version) throws SQLException {
    Slot slot;
    synchronized (this) {
      slot = slots.get(key);
      if (over.contains(key)
          || !isVerified
          || (slot == null
              ? !makesRoom(key.client())
              : slot.running != null || slot.workspace.engineOrNull() != null)) {
        return;
      }
      slot = slot == null ? add(key) : slot;

      slot.workspace.pin(version);
      slot.wasPinned = true;
    }
  }

  /**
   * Lets a request that has waited for this point of the order begin, and gives it a head start.
   */
  public synchronized void start(TransactionKey key, int attempt, long version) {
    Slot slot = slots.get(key);
    if (slot != null && slot.pinnedAttempt < attempt) {
      slot.pinnedAttempt = attempt;
      slot.pinnedVersion = version;
      notifyAll();
      long since = System.nanoTime();
      while (slot.task != null
          && slot.attempt == attempt
          && System.nanoTime() - since < HEAD_START_NANOS) {
        await(TICK_MILLIS);
      }
    }
  }

  /** Takes a transaction out of here; the caller ends it. Null if this replica has none. */
  public @Nullable Workspace seize(TransactionKey key) {
    Slot slot;
    synchronized (this) {
      remember(key);
      slot = slots.remove(key);
      if (slot == null) {
        return null;
      }
      setTask(slot, null);
    }
    awaitStopped(List.of(slot));
    return slot.workspace;
  }

  /**
   * Until the end of the command no statement runs. Those that were running are undone, and run
   * again later.
   */
  public void hold() {
    held();
  }

  private List<Slot> held() {
    List<Slot> all;
    synchronized (this) {
      isHeld = true;
      all = List.copyOf(slots.values());
    }
    awaitStopped(all);
    return all;
  }

  private void awaitStopped(List<Slot> some) {
    while (true) {
      List<WorkspaceTask> running;
      synchronized (this) {
        running = some.stream().map(slot -> slot.running).filter(Objects::nonNull).toList();
        if (running.isEmpty()) {
          return;
        }
        running.forEach(task -> task.stop(WorkspaceTask.Stop.INTERRUPTED));
        await(1);
      }
      running.forEach(WorkspaceTask::cancelIfStopped);
    }
  }

  /** Like {@link #hold}, and no transaction has a lock. */
  public void giveWay() {
    List<Slot> all = held();
    synchronized (this) {
      all.stream().filter(slot -> slot.workspace.mayHoldLocks()).forEach(Workspaces::undo);
    }
  }

  /**
   * Like {@link #hold}, and no transaction has changed the schema, so that all tables can be read.
   */
  public void endDefinitions() {
    List<Slot> all = held();
    synchronized (this) {
      all.stream().filter(slot -> slot.workspace.schema().isChanged()).forEach(Workspaces::undo);
    }
  }

  /** Like {@link #hold}, and no transaction is open in the engine. */
  public void endAll() {
    giveWay();
    synchronized (this) {
      slots.values().forEach(slot -> slot.workspace.end());
      slots.values().removeIf(slot -> slot.owner == null);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      slots.values().forEach(slot -> setTask(slot, null));
    }
    endAll();
    threads.shutdown();
    timer.shutdown();
    memory.close();
  }
}
