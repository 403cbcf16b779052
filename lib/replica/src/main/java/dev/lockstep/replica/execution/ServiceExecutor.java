package dev.lockstep.replica.execution;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.TimedService;
import dev.lockstep.config.Generations;
import dev.lockstep.config.Grants;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.replica.checkpoint.HostPart;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.access.AccessGuard;
import dev.lockstep.replica.access.Revocations;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import dev.lockstep.replica.checkpoints.StartCheckpoint;
import dev.lockstep.replica.clients.DirectQueryServer;
import dev.lockstep.replica.execution.ServiceWork.Batch;
import dev.lockstep.replica.execution.ServiceWork.Begun;
import dev.lockstep.replica.execution.ServiceWork.Executed;
import dev.lockstep.replica.execution.ServiceWork.Fix;
import dev.lockstep.replica.execution.ServiceWork.Install;
import dev.lockstep.replica.execution.ServiceWork.Installed;
import dev.lockstep.replica.execution.ServiceWork.Query;
import dev.lockstep.replica.execution.ServiceWork.RanAhead;
import dev.lockstep.replica.execution.ServiceWork.Read;
import dev.lockstep.replica.execution.ServiceWork.Restore;
import dev.lockstep.replica.execution.ServiceWork.Result;
import dev.lockstep.replica.execution.ServiceWork.RollBack;
import dev.lockstep.replica.execution.ServiceWork.RunAhead;
import dev.lockstep.replica.execution.ServiceWork.Stop;
import dev.lockstep.replica.execution.ServiceWork.Verified;
import dev.lockstep.replica.execution.ServiceWork.Work;
import dev.lockstep.replica.runtime.Latencies;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.RunningCommand;
import dev.lockstep.storage.TaskQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that runs the service: decided batches in order, reads between them, and what
 * checkpoints need of the service.
 *
 * <p>To wake it and be woken by it takes the protocol loop longer than few commands of a service
 * that {@linkplain SingleExecutable#isQuick is quick}. So while the thread has nothing to do, the
 * loop executes those itself, up to {@link InPlace#COMMANDS} and {@link InPlace#BYTES} a turn.
 * Never reads: a client can have any number of them done by one replica, and each vote would wait.
 */
public final class ServiceExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceExecutor.class);

  /** Results that are handed over together. */
  private static final int MOST_AT_ONCE = 64;

  /** The thread waits while results of so many bytes are handed over and not {@link #onTaken}. */
  private static final long UNTAKEN_BYTES = 8 << 20;

  /** How long reads are executed before it is looked whether a batch was decided. */
  private static final long READS_NANOS = 500_000;

  private final int self;
  private final Executable service;
  private final Recoverable state;
  private final Replier replier;
  private final boolean quick;
  private final int resultBytes;
  public final ServiceFailures failures;
  private final Latencies times;
  private final ThrownCommands thrown = new ThrownCommands();
  private final ReadExecution readExecution;
  private final Consumer<List<Result>> done;
  private final Consumer<String> onFatal;
  private final LongSupplier clock;
  private final Queue<List<Work>> queue = new ConcurrentLinkedQueue<>();

  /** Whether a turn is in the thread's queue. None is added before the start. */
  private final AtomicBoolean isWoken = new AtomicBoolean(true);

  /**
   * Bundles that the thread was given and is not through with, apart from reads that are held back.
   * Only at 0 may the loop execute a batch itself.
   */
  private final AtomicInteger handed = new AtomicInteger();

  /** Guards the service and the fields below. The loop never waits for it. */
  private final Lock serviceLock = new ReentrantLock();

  /** Results that the thread has not handed over yet. */
  private final List<Result> results = new ArrayList<>();

  private final AtomicLong untakenBytes = new AtomicLong();
  private final AtomicLong nanosSinceSnapshot = new AtomicLong();

  /** What is left of the bundle that the thread has taken last. */
  private Iterator<Work> begun = Collections.emptyIterator();

  /** Bundles that the thread has taken and that still count in {@link #handed}. */
  private int taken;

  private final ReadAccounts accounts = new ReadAccounts();

  /** Reads that wait between batches. The core bounds how many of each client do. */
  private final ReadQueue reads = new ReadQueue(accounts, results::add);

  private final TentativeBatches tentative;
  private final StateLoss loss;
  private DeliveryRule rule = DeliveryRule.STANDARD;
  private KeyTable keys = new KeyTable(rule);
  private AccessGuard guard;
  public final VersionInForce inForce = new VersionInForce();
  private final MigrationUndo migrationUndo;
  private final Environment environment;
  private final TaskQueue thread;
  private final AtomicReference<MessageContext> running = new AtomicReference<>();
  private volatile Thread executing;
  private volatile boolean isInPlace;
  private boolean isOver;
  private boolean hasAlarm;
  private ExecutionListener listener = delivery -> {};
  private EffectDigests effects;
  private ServiceVersions versions;
  private ServiceTimer timer;
  private LongUnaryOperator numberFloors;
  private CommandMarker marker = CommandMarker.inMemory();
  private MessageContext.BatchContext last = new MessageContext.BatchContext(0, 0, 0, 0, 0);

  /**
   * @param state of the service
   * @param replier may be null
   * @param resultBytes of the longest result that can be sent
   * @param environment makes the one thread
   * @param done called with results, in their order, on the thread that made them
   * @param onFatal called when the service failed in a way that may differ between replicas
   */
  public ServiceExecutor(
      int self,
      Executable service,
      Recoverable state,
      Replier replier,
      int resultBytes,
      ReplicaCounters counters,
      Environment environment,
      Consumer<List<Result>> done,
      Consumer<String> onFatal) {
    this.environment = environment;
    clock = environment::nanoTime;
    this.self = self;
    this.service = service;
    this.state = state;
    this.replier = replier;
    // A store may wait for its disk.
    quick =
        replier == null
            && !(state instanceof StoredState)
            && !(state instanceof TimedService)
            && service instanceof SingleExecutable single
            && single.isQuick();
    setGroup(
        Domains.only(Digest.ZERO), new ClusterVerifier(Digest.ZERO, Map.of(), List.of()), service);
    tentative = new TentativeBatches(state);
    loss = new StateLoss(state, results::add, this::onLost);
    migrationUndo = new MigrationUndo(state);
    effects = new EffectDigests(service, null, digest -> {});
    versions = new ServiceVersions(service, Optional.empty(), onFatal);
    timer = new ServiceTimer(service, () -> {});
    this.resultBytes = resultBytes;
    times = counters.latencies;
    failures = new ServiceFailures(self, counters, clock);
    thrown.setService(service);
    readExecution = new ReadExecution(service, resultBytes, failures, thrown);
    this.done = done;
    this.onFatal = onFatal;
    thread = environment.queue("service");
  }

  /** Set it before the start. */
  public void setListener(ExecutionListener each) {
    listener = each;
  }

  /** Set it before the start. */
  public void setTimer(ServiceTimer own) {
    timer = own;
  }

  /**
   * Set it before the start.
   *
   * @param verifier checks endorsements and managers' signatures
   * @param undecorated says what its commands need
   */
  public void setGroup(Domains domains, Verifier verifier, Object undecorated) {
    numberFloors = instance -> Generations.numberFloor(domains, instance);
    guard = new AccessGuard(domains, verifier, undecorated);
  }

  /** The clients that organisations have revoked. Any thread, after the start. */
  public Revocations revocations() {
    return guard.revocations();
  }

  /** Set it before the start. */
  public void setRule(DeliveryRule own) {
    rule = own;
    keys = new KeyTable(own);
  }

  /** Set it before the start. */
  public void observe(EffectDigests digests, CommandMarker commands) {
    effects = digests;
    marker = commands;
  }

  /** Names the view of the state from which it starts. After the restore, and before any batch. */
  public void startIn(ServiceVersions known, View view) {
    versions = known;
    startIn(view.serviceVersion(), view.rulesVersion());
  }

  private void startIn(int serviceVersion, int rulesVersion) {
    inForce.startIn(serviceVersion);
    last = last.withServiceVersion(inForce.get().inForce()).withRulesVersion(rulesVersion);
  }

  /** The thread that runs the service now: its own, or the protocol loop. */
  public Thread executing() {
    return executing;
  }

  /** See {@link ServiceVersions#canExecute}. Any thread, after the start. */
  public boolean canExecute(View state, View next) {
    return versions.canExecute(state, next, rule);
  }

  /** The context of the read that the service is executing, or null. Any thread. */
  public MessageContext runningRead() {
    MessageContext context = running.get();
    return context != null && context.isRead() ? context : null;
  }

  /** Whether that is the protocol loop. */
  public boolean isInPlace() {
    return isInPlace;
  }

  public Optional<RunningCommand> stuck() {
    return marker.running().filter(RunningCommand::stuck);
  }

  public void start() {
    thread.execute(this::turn);
  }

  /**
   * Takes a bundle, and may execute it. On the protocol loop.
   *
   * @throws Error of the service, after which the replica must not go on
   */
  public void submit(List<Work> bundle) {
    long room = quick && handed.get() == 0 ? InPlace.roomForReplies(bundle) : -1;
    if (room >= 0 && serviceLock.tryLock()) {
      try {
        executing = Thread.currentThread();
        isInPlace = true;
        executeInPlace(bundle, tentative.isEmpty() ? room : -1);
      } finally {
        isInPlace = false;
        serviceLock.unlock();
      }
    } else {
      hand(bundle);
    }
  }

  private void executeInPlace(List<Work> bundle, long replyBytes) {
    long room = replyBytes;
    List<Result> finished = new ArrayList<>();
    List<Work> rest = new ArrayList<>();
    for (Work work : bundle) {
      if (room < 0) {
        rest.add(work);
      } else {
        Delivery delivery = ((Batch) work).delivery();
        accounts.onBatch(delivery, clock.getAsLong());
        BatchExecution execution = begin(delivery);
        room = execution.advance(room);
        if (room < 0) {
          rest.add(new Begun(execution));
        } else {
          finished.add(delivered(effects.end(execution.finish())));
        }
      }
    }
    if (!finished.isEmpty()) {
      handOver(finished);
    }
    if (!rest.isEmpty()) {
      hand(rest);
    }
  }

  /** As {@link #submit}, but never executes on the caller's thread. */
  public void hand(List<Work> bundle) {
    handed.incrementAndGet();
    queue.add(bundle);
    wake();
  }

  private void handOver(List<Result> finished) {
    untakenBytes.addAndGet(bytesOf(finished));
    done.accept(finished);
  }

  /** Whoever gets results says so when it is through with them. Any thread. */
  public void onTaken(List<Result> finished) {
    if (untakenBytes.getAndAdd(-bytesOf(finished)) >= UNTAKEN_BYTES) {
      wake();
    }
  }

  private static long bytesOf(List<Result> finished) {
    long bytes = 0;
    for (Result result : finished) {
      bytes += result.bytes();
    }
    return bytes;
  }

  private void wake() {
    if (!isWoken.getAndSet(true)) {
      thread.execute(this::turn);
    }
  }

  /**
   * Restores the state before anything is executed, and waits for it.
   *
   * @param timeMicros ordered time of the checkpoint
   * @throws IOException if the service cannot read it
   */
  public void restore(CheckpointReader checkpoint, long timeMicros)
      throws IOException, InterruptedException {
    CompletableFuture<Void> restored = new CompletableFuture<>();
    hand(List.of(new Restore(checkpoint, timeMicros, restored)));
    environment.await(restored, Environment.FOREVER);
    try {
      restored.get();
    } catch (ExecutionException e) {
      throw StartCheckpoint.unreadable(checkpoint, e.getCause());
    }
  }

  private void turn() {
    isWoken.set(false);
    if (untakenBytes.get() < UNTAKEN_BYTES) {
      work();
    }
  }

  private void work() {
    if (isOver) {
      return;
    }
    isOver = true; // unless the turn ends well
    serviceLock.lock();
    try {
      executing = Thread.currentThread();
      if (executeQueued()) {
        endTurn();
        isOver = false;
      }
    } catch (EffectCheck.Stopped e) {
      // The check has reported why.
    } catch (VirtualMachineError | LinkageError e) {
      // Out of memory here does not mean the same on the other replicas: going on could make this
      // replica's state another one.
      String place = marker.running().map(command -> " in " + command.describe()).orElse("");
      LOG.error("replica {}: the service failed{}", self, place, e);
      onFatal.accept("the service failed with " + e + place);
    } catch (Throwable e) {
      // Nothing executes from here on, so this replica must not look as if it took part.
      LOG.error("replica {}: internal error on the service's thread", self, e);
      onFatal.accept("internal error on the service's thread: " + e);
    } finally {
      serviceLock.unlock();
      Thread.interrupted(); // a service that interrupts its own thread must not end it
    }
  }

  private void endTurn() {
    loss.attempt(() -> timer.review(last, failures));
    executeReads();
    if (!results.isEmpty()) {
      handOver(List.copyOf(results));
      results.clear();
    }
    long idleNanos = reads.nanosUntilDue(clock.getAsLong());
    if (idleNanos == 0 || begun.hasNext() || !queue.isEmpty()) {
      wake();
      return;
    }
    int finished = taken;
    taken = 0;
    // After their results, which no later ones may overtake, also where a turn takes virtual time.
    thread.execute(() -> handed.addAndGet(-finished));
    if (idleNanos < Long.MAX_VALUE && !hasAlarm) {
      hasAlarm = true;
      thread.schedule(
          () -> {
            hasAlarm = false;
            wake();
          },
          idleNanos);
    }
  }

  /** Executes what is queued, until there are enough results. Returns false at a {@link Stop}. */
  private boolean executeQueued() {
    long room = UNTAKEN_BYTES;
    while (room > 0 && hasWork()) {
      Work work = begun.next();
      if (work instanceof Stop) {
        loss.attempt(tentative::close);
        loss.attempt(effects::onStop);
        return false;
      } else if (work instanceof Restore restore) {
        begin(restore);
      } else {
        int before = results.size();
        loss.attempt(work, () -> carryOut(work));
        room -= bytesOf(results.subList(before, results.size()));
      }
    }
    return true;
  }

  private void carryOut(Work work) {
    if (work instanceof Fix fix) {
      fix(fix.taking());
    } else if (work instanceof Verified) {
      thrown.setVerified(true);
      guard.onVerified();
      state.onVerified();
    } else if (work instanceof Query query) {
      reads.add(query, clock.getAsLong());
    } else {
      results.add(execute(work));
    }
  }

  /** Drops what belongs to the lost state, and to the batch that the loss has interrupted. */
  private void onLost() {
    marker.leave();
    reads.dropAll();
    tentative.close();
    keys.rollBack(0);
    effects.rollBack(0);
    effects.onInstall();
    thrown.setVerified(false);
    state.onUnverified();
  }

  /** Whether the service has no state until one is installed. Any thread. */
  public boolean hasLostState() {
    return loss.isLost();
  }

  /** Takes the next bundle if it is time to. */
  private boolean hasWork() {
    while (!begun.hasNext()) {
      List<Work> bundle = results.size() < MOST_AT_ONCE ? queue.poll() : null;
      if (bundle == null) {
        return false;
      }
      taken++;
      begun = bundle.iterator();
    }
    return true;
  }

  private void executeReads() {
    long now = clock.getAsLong();
    // Decided batches do not wait for reads any longer than this.
    long turnEnd = now + READS_NANOS;
    long room = UNTAKEN_BYTES;
    for (int i = 0; i < MOST_AT_ONCE && now - turnEnd <= 0 && room > 0; i++) {
      Query query = reads.poll(now);
      if (query == null) {
        return;
      }
      int[] served = {0};
      loss.attempt(query, () -> served[0] = serve(query));
      int bytes = served[0];
      room -= bytes;
      running.setRelease(null);
      marker.leave();
      long start = now;
      now = clock.getAsLong();
      accounts.onRead(query.client(), query.request().commands(), bytes, start, now);
    }
  }

  private void begin(Restore restore) {
    try {
      restoreHostPart(HostPart.in(restore.checkpoint().manifest().head()));
      guard.onVerified(); // no delivery may follow for a long time
      StartCheckpoint.load(restore.checkpoint(), state, clock);
      startAfter(restore.checkpoint().manifest().instance(), restore.timeMicros());
      restore.done().complete(null);
    } catch (IOException | DecodeException | RuntimeException | Error e) {
      if (e instanceof OutOfMemoryError) {
        LOG.error("replica {}: its heap is too small for its checkpoint", self, e);
      }
      loss.look();
      restore.done().completeExceptionally(e);
    }
  }

  private void restoreHostPart(byte[] encoded) throws DecodeException {
    keys.restore(inForce.restore(guard.restore(encoded)));
  }

  /** What reads are told of the last batch; who led is known again after the next one. */
  private void startAfter(long instance, long timeMicros) {
    last =
        new MessageContext.BatchContext(instance, 0, 0, timeMicros, 0)
            .withNumberFloor(numberFloors.applyAsLong(instance));
  }

  /** How long it has executed batches since its last snapshot or its start. Any thread. */
  public long nanosSinceSnapshot() {
    return nanosSinceSnapshot.get();
  }

  private void fix(OwnCheckpoint taking) {
    nanosSinceSnapshot.set(0);
    try {
      taking.setHostPart(guard.fix(taking.instance(), inForce.fix(taking.instance(), keys.fix())));
      taking.onFixed(tentative.deliveredState());
      effects.onCheckpoint(taking);
      migrationUndo.onCheckpoint(taking);
    } catch (Throwable e) {
      if (loss.look()) {
        return;
      }
      LOG.error(
          "replica {} instance {}: the service's snapshot() failed", self, taking.instance(), e);
      onFatal.accept("the service's snapshot() failed at instance " + taking.instance() + ": " + e);
    }
  }

  private Result execute(Work work) {
    if (work instanceof Batch batch) {
      return delivered(tentative.isEmpty() ? execute(batch.delivery()) : tentative.confirm());
    } else if (work instanceof RunAhead ahead) {
      Executed executed = tentative.run(last, () -> execute(ahead.delivery()));
      return new RanAhead(executed.instance(), executed.results());
    } else if (work instanceof RollBack rollBack) {
      last = tentative.rollBack(rollBack.instance());
      effects.rollBack(rollBack.instance());
      keys.rollBack(rollBack.instance());
      inForce.rollBack(rollBack.instance());
      guard.rollBack(rollBack.instance());
      return rollBack;
    } else if (work instanceof Begun begun) {
      return delivered(effects.end(begun.execution().finish()));
    } else if (work instanceof Install install) {
      reads.dropAll(); // they were admitted for the state that is being replaced
      thrown.setVerified(false);
      effects.onInstall();
      state.onUnverified();
      boolean installed =
          state instanceof StoredState stored
              ? install.from().restoreStore(stored)
              : install.from().restore(state::restore);
      try {
        restoreHostPart(install.hostPart().array());
      } catch (DecodeException forged) {
        installed = false;
      }
      startAfter(install.instance(), install.timeMicros());
      startIn(install.serviceVersion(), install.rulesVersion());
      return new Installed(install.instance(), installed && loss.onInstalled());
    }
    throw new IllegalArgumentException("nothing that has a result: " + work);
  }

  /** Returns the length of the answer. */
  private int serve(Query query) {
    UUID client = BatchExecution.uuid(query.client());
    // A replica holds the whole state anyway.
    Grants caller =
        query.directOrNull() != null && DirectQueryServer.isPeer(query.client())
            ? null
            : guard.ofRead(query.client(), query.claims(), query.view());
    Request request = query.request();
    MessageContext context =
        new MessageContext(last, client, request.session(), request.sequence(), -1, caller);
    marker.enter(context, 1);
    running.setRelease(context);
    if (query.directOrNull() != null) {
      return query
          .directOrNull()
          .execute(
              context,
              (bytes, kind) -> refusal(caller, bytes, kind),
              () -> !loss.look() && thrown.isVerified());
    }
    ServiceResult result =
        readExecution.execute(
            query.client(), request, context, bytes -> refusal(caller, bytes, CallKind.UNORDERED));
    if (loss.look()) { // the service may have caught the error
      results.add(new ServiceWork.Throttled(query, true));
      return 0;
    }
    listener.onRead(query.request(), result);
    long time = context.wasTimeRead() ? last.timestampMicros() : -1;
    results.add(new Read(query.client(), query.request(), query.replier(), result, time));
    return result.bytes().length();
  }

  private String refusal(Grants callerOrNull, byte[] read, CallKind kind) {
    return callerOrNull == null
        ? null
        : guard.refusal(callerOrNull, last.timestampMicros(), read, kind);
  }

  private Executed execute(Delivery delivery) {
    long start = clock.getAsLong();
    Executed executed = effects.end(begin(delivery).finish());
    long end = clock.getAsLong();
    nanosSinceSnapshot.addAndGet(end - start);
    accounts.onBatch(delivery, end);
    return executed;
  }

  private Executed delivered(Executed executed) {
    effects.deliver(thrown.isVerified());
    keys.deliver();
    guard.deliver(executed.instance(), thrown.isVerified());
    listener.onExecuted(executed.instance(), thrown.isVerified());
    if (state instanceof StoredState stored) {
      stored.store().watches().completeDue();
    }
    return executed;
  }

  private BatchExecution begin(Delivery delivery) {
    versions.requireBuild(delivery.view(), inForce.get(), thrown.isVerified());
    listener.beforeBatch(delivery);
    effects.begin(delivery);
    long setBack = last.timestampMicros() - delivery.timestampMicros();
    last =
        BatchExecution.contextOf(delivery)
            .withNumberFloor(numberFloors.applyAsLong(delivery.instance()));
    last =
        last.withServiceVersion(
            versions.enter(inForce, last, thrown.isVerified(), marker, migrationUndo));

    keys.begin(delivery);
    guard.begin(delivery);
    BatchOutbox outbox = new BatchOutbox(resultBytes);
    timer.fire(last, setBack, outbox, marker, failures);
    return new BatchExecution(
        delivery,
        last,
        service,
        replier,
        outbox,
        rule,
        keys,
        guard,
        resultBytes,
        failures,
        running,
        thrown,
        marker,
        times,
        clock);
  }

  /** Whether {@link #watch} works. */
  public boolean canWatch() {
    return state instanceof StoredState;
  }

  /** Executes a read for the keys that it gets, and watches them. On the service's thread. */
  public CompletableFuture<Void> watch(byte[] read, MessageContext context) {
    return ((StoredState) state)
        .store()
        .watches()
        .watch(() ->
            ReadExecution.read(
                service, read, context, thrown -> failures.onReadException(context, thrown)));
  }

  /** Which commands of recent requests threw. */
  public ThrownCommands thrown() {
    return thrown;
  }

  /** Ends the thread after what was submitted before, and waits for it. False if it is busy. */
  public boolean end() throws InterruptedException {
    hand(List.of(new Stop()));
    // Each turn takes only some of the waiting bundles, and queues the next turn behind the end.
    thread.execute(this::finish);
    CompletableFuture<Void> ended = thread.end();
    if (environment.await(ended, TimeUnit.MILLISECONDS.toNanos(stuck().isPresent() ? 1 : 10_000))) {
      return true;
    }
    LOG.warn("replica {}: the service is busy and does not stop", self);
    return false;
  }

  private void finish() {
    while (!isOver) {
      work();
    }
  }
}
