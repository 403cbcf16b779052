package dev.lockstep.replica.assembly;

import dev.lockstep.api.Executable;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.checkpoints.CheckpointHost;
import dev.lockstep.replica.checkpoints.ReadBack;
import dev.lockstep.replica.clients.ContactCore;
import dev.lockstep.replica.clients.RequestIntake;
import dev.lockstep.replica.clients.SignatureWorker;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.execution.ServiceTimer;
import dev.lockstep.replica.execution.ServiceWork;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.execution.TentativeBatches;
import dev.lockstep.replica.health.Health;
import dev.lockstep.replica.health.MemberWatch;
import dev.lockstep.replica.health.Remarks;
import dev.lockstep.replica.health.ServiceWatch;
import dev.lockstep.replica.health.StatusReport;
import dev.lockstep.replica.log.DiskLog;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.log.ReplicaStorage;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.replica.repair.StorageCare;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.replica.runtime.StopSwitch;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import dev.lockstep.storage.WorkCheckpoint;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of one replica, from the inside out, and the order in which they begin and end. Whoever
 * wants to know what there is in a replica reads this first.
 *
 * <p>It has no sockets, threads or clocks of its own. {@link ReplicaServer} gives it real ones, and
 * the simulator others. Not part of the API.
 */
public final class ReplicaAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaAssembly.class);
  private static final long END_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final int self;
  private final ReplicaSetup given;
  private final Environment environment;
  private final Links links;
  private final StopSwitch failStop;
  private final MeterRegistry registry;
  private final ReplicaCounters counters;
  private final FreeSpace space;
  private final ProtocolLoop protocol;

  /** Reads decisions and pieces of checkpoints for others, one at a time. */
  private final TaskQueue reader;

  private final StorageCare care;

  // What the start makes; null as far as it has not come.
  private VoteLog log;
  private CheckpointStore store;

  /** Null if the service uses no store. */
  private StoredState stored;

  private CheckpointHost checkpoints;
  private volatile ServiceExecutor executor;
  private ServiceWatch serviceWatch;
  private SignatureWorker signatures;
  private StatusReport status;
  private LoopPorts ports;
  private Actions actions;
  private StartState found;
  private ServiceTimer timer;

  /** Touches no file; nothing runs yet. */
  public ReplicaAssembly(
      ReplicaSetup given,
      Environment environment,
      Links links,
      StopSwitch failStop,
      MeterRegistry registry) {
    this.given = given;
    this.environment = environment;
    this.links = links;
    this.failStop = failStop;
    this.registry = registry;
    self = given.self();
    View view = given.firstView();
    counters =
        new ReplicaCounters(view.everybody().mapToInt(View.Member::replica).sorted().toArray());
    space = FreeSpace.of(given);
    protocol = new ProtocolLoop(self, environment, links, view, counters, failStop, space);
    reader = environment.queue("reader");
    care = new StorageCare(given, environment, links, reader, protocol, space, counters, registry);
  }

  /**
   * Opens and repairs the files, takes up what they hold, and starts the core; in this order. Once,
   * and it blocks. Whoever gets an exception has to end the replica.
   *
   * @param ofTheMachine further conditions for the status; any thread
   * @throws IOException if the state cannot be read, or the service's code does not fit it
   */
  public void start(Supplier<List<Condition>> ofTheMachine)
      throws IOException, InterruptedException {
    open();
    executor.setListener(given.prepareService());
    timer = new ServiceTimer(given.service(), this::tellDeadline);
    executor.setTimer(timer);
    executor.setGroup(given.domains(), given.verifier(), given.service());
    executor.setRule(given.rules().delivery());
    executor.start();
    serviceWatch.begin(environment.queue("watch"));
    if (serviceWatch.isNewCode() && log instanceof DiskLog disk) {
      WorkCheckpoint.drop(given.data().orElseThrow(), store, disk.firstDecision());
    }
    StartState state =
        trusting(
            log.start(care.restore(log, store, stored, executor::restore)), given.givenViews());
    found = state;
    links.keep(state.records());
    actions = given.intercept(ports);
    Replica core =
        new Replica(
            given.core(stored != null), given.rules(), given.signer(), given.verifier(), actions);
    core.onDroppedVotes(log.droppedVotes());
    long covered = state.checkpoint() == null ? 0 : state.checkpoint().instance();
    serviceWatch.startFrom(given, state, log.readableUpTo(covered), core, protocol.loop());
    new LogReplay(self, log, failStop, environment)
        .run(
            covered,
            (part, done) ->
                protocol.loop().execute(() -> protocol.replay(core, ports, state, part, done)));
    if (!executor.hasLostState()) {
      serviceWatch.onReplayed(given);
    }
    environment.await(
        CompletableFuture.runAsync(() -> protocol.start(core, ports, state), protocol.loop()),
        Environment.FOREVER);
    executor.hand(List.of()); // a first state may have a deadline too
    tellDeadline();
    status.begin(new Remarks(ofTheMachine, care, serviceWatch), registry, environment::nanoTime);
    care.begin(status, executor::nanosSinceSnapshot);
    protocol.loop().repeat(this::followVersions, 1000);
  }

  private void open() throws IOException {
    TaskQueue loop = protocol.loop();
    log =
        ReplicaStorage.log(
            given,
            environment,
            care.decisions(),
            ticket -> loop.execute(() -> protocol.onPersisted(ticket)),
            counters.latencies::onSynced,
            failStop::stop);
    store = ReplicaStorage.checkpoints(given);
    stored = ReplicaStorage.state(given, environment, store);
    checkpoints =
        new CheckpointHost(
            self,
            store,
            counters,
            environment,
            reader,
            loop,
            protocol,
            new ReadBack(stored == null ? given.another() : null),
            failStop::stop);
    if (stored != null) {
      checkpoints.attach(stored);
    }
    Executable decorated = given.decorated();
    // No rollback undoes what a decorator or a replier has seen.
    boolean canRunAhead =
        decorated == given.service()
            && given.replier() == null
            && TentativeBatches.areAllowed(given.service(), given.state());
    executor =
        new ServiceExecutor(
            self,
            decorated,
            stored == null ? given.state() : stored,
            given.replier(),
            given.firstView().limits().replyCacheBytes(),
            counters,
            environment,
            results -> loop.execute(() -> take(results)),
            failStop::stop);
    if (stored != null) {
      stored.onLost(() -> executor.hand(List.of())); // an idle one must notice too
    }
    serviceWatch = new ServiceWatch(given, environment, log, stored, executor, failStop::stop);
    serviceWatch.bindTo(registry);
    signatures =
        new SignatureWorker(
            environment,
            given.verifier(),
            done -> loop.execute(() -> protocol.onChecked(done)),
            failStop::stop);
    MemberWatch members =
        new MemberWatch(self, protocol, serviceWatch.divergence()::isOutvoted, links);
    Health health =
        new Health(self, members, log, care.probe(), serviceWatch, environment::nanoTime);
    status = new StatusReport(given, protocol, links, executor, serviceWatch, health, failStop);
    ports =
        new LoopPorts(
            self,
            protocol,
            links,
            executor,
            canRunAhead,
            given.signer(),
            given.verifier(),
            signatures,
            log,
            checkpoints,
            reader,
            counters);
  }

  /** Who has no views of its own yet starts from what whoever set it up says. */
  private static StartState trusting(StartState found, List<CertifiedView> views) {
    if (views.isEmpty() || found.kind() == StartState.Kind.INTACT) {
      return found;
    }
    List<Record> records = new ArrayList<>();
    views.forEach(view -> records.add(new Record.Certified(view)));
    records.addAll(found.records());
    return found.with(records);
  }

  private void take(List<ServiceWork.Result> results) {
    protocol.onResults(results);
    executor.onTaken(results);
  }

  private void tellDeadline() {
    protocol.post(core -> core.onDeadline(timer.wanted()));
  }

  private void followVersions() {
    Replica core = coreOrNull();
    if (core != null) {
      serviceWatch.versions().requireKnown(newestView(), core.inspect().highestHeard() > 0);
    }
  }

  /** The newest certified view. On the protocol loop, after the start. */
  View newestView() {
    return protocol.runningOrNull() == null
        ? protocol.view()
        : protocol.runningOrNull().inspect().certifiedView();
  }

  // ---- what the network brings, on the protocol loop

  public void onMessage(int peer, Message.ReplicaMessage message) {
    protocol.onMessage(peer, message);
  }

  /** Runs something with the core, within a turn. */
  public void feed(Consumer<Replica> event) {
    protocol.feed(event);
  }

  /**
   * What calls through contacts need of this replica.
   *
   * @param hasVerifier whether the service judges requests before they are taken
   */
  public ContactServer.Core forContacts(boolean hasVerifier) {
    return new ContactCore(protocol, environment, counters, hasVerifier);
  }

  /** A message whose client's signature is checked. */
  public void onClientMessage(ClientId client, Message.FromClient message) {
    if (message instanceof Message.ClientRequest request) {
      protocol.onRequests(List.of(new RequestIntake.Incoming(client, request)));
    } else if (message instanceof Message.FetchViews fetch) {
      protocol.onAsking(new RequestIntake.Asking(client, fetch));
    }
  }

  /**
   * Returns false unless it was a question or an answer of a peer's storage. Also before the start.
   */
  public boolean onFrame(int peer, byte[] frame) {
    return care.links().onMessage(peer, frame);
  }

  /** A link that carries frames alone has opened or closed. */
  public void onFramesConnected(int peer, boolean isConnected) {
    if (isConnected) {
      care.links().onConnected(peer);
    } else {
      care.links().onDisconnected(peer);
    }
  }

  public void abandonFrames() {
    care.links().abandon();
  }

  public void onConnected(int peer) {
    onFramesConnected(peer, true);
    protocol.onConnected(peer);
  }

  public void onDisconnected(int peer) {
    onFramesConnected(peer, false);
    protocol.onDisconnected(peer);
  }

  /** If this replica leads, another one does soon. Any thread. */
  public void handOver() {
    protocol.handOver();
  }

  // ---- what others ask

  /** What the start found on the disk; null before that. */
  public StartState found() {
    return found;
  }

  StartState.Kind started() {
    return found.kind();
  }

  /** Null before the replay, and once the replica has stopped. On the protocol loop. */
  public Replica coreOrNull() {
    return protocol.runningOrNull();
  }

  /** Whether the record with this ticket is as durable as the mode demands. */
  public boolean isConfirmed(long ticket) {
    return log.isConfirmed(ticket);
  }

  /** What it says of itself. On the protocol loop, after the start. */
  public ReplicaStatus statusNow() {
    return status.onLoop();
  }

  /** How many more members may stop, by its judgement; -1 without a quorum. Likewise. */
  public int spareMembers() {
    return status.groupNow().voters().spare(Health.counts(statusNow().conditions()));
  }

  public ProtocolLoop protocol() {
    return protocol;
  }

  public ReplicaCounters counters() {
    return counters;
  }

  FreeSpace space() {
    return space;
  }

  public Executor reader() {
    return reader;
  }

  StatusReport status() {
    return status;
  }

  ServiceExecutor executor() {
    return executor;
  }

  /** See {@link ServiceExecutor#runningRead}. Also before the start. */
  Object runningRead() {
    return executor == null ? null : executor.runningRead();
  }

  ServiceWatch serviceWatch() {
    return serviceWatch;
  }

  StoredState storedOrNull() {
    return stored;
  }

  Actions actions() {
    return actions;
  }

  // ---- the end

  /** Before a replica that works is stopped. */
  void prepareStop() {
    try {
      care.checkpointBeforeStop();
    } catch (IOException e) {
      LOG.info("replica {}: takes no checkpoint before it stops: {}", self, e.getMessage());
    }
  }

  /**
   * Ends the threads that work, from the outside in, and waits for them. The replica must have
   * stopped. What one part throws keeps no other from ending.
   */
  public void endWork() {
    ending("repairs", care::end);
    // What the protocol loop has begun is finished then.
    ending("protocol loop", () -> environment.await(protocol.loop().end(), END_NANOS));
    if (executor != null) {
      ending("service", executor::end);
    }
    if (serviceWatch != null) {
      serviceWatch.end();
    }
    if (signatures != null) {
      ending("signatures", signatures::end);
    }
    if (checkpoints != null) {
      ending("checkpoints", checkpoints::end);
    }
  }

  /** Lets go of the files, and of those of the service, unless a thread may still write them. */
  public void closeFiles(Runnable ofTheService) {
    if (checkpoints == null || checkpoints.hasEnded()) {
      closeIndex();
      ofTheService.run();
      closeLog();
    } else {
      // It may still rename and delete files, and with the log the folder would be let go.
      LOG.error(
          "replica {}: its checkpoint thread does not stop, so its folder stays in"
              + " use until this process ends",
          self);
    }
    ending("reader", () -> environment.await(reader.end(), END_NANOS));
  }

  interface End {
    void end() throws InterruptedException, IOException;
  }

  void ending(String part, End of) {
    try {
      of.end();
    } catch (Throwable e) {
      LOG.error("replica {}: its {} cannot be stopped cleanly", self, part, e);
    }
  }

  private void closeIndex() {
    if (stored != null) {
      ending("index", stored.index()::close);
    }
  }

  private void closeLog() {
    if (log == null) {
      return;
    }
    try {
      log.close();
    } catch (Throwable e) {
      LOG.error("replica {}: the log cannot be closed cleanly", self, e);
    }
  }
}
