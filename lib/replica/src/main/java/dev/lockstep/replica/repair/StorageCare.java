package dev.lockstep.replica.repair;

import dev.lockstep.api.StateSize;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.checkpoints.CheckpointThread;
import dev.lockstep.replica.checkpoints.StartCheckpoint;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.health.StatusReport;
import dev.lockstep.replica.log.DiskLog;
import dev.lockstep.replica.log.DiskProbe;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.log.StorageDamage;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.replica.runtime.CoreAccess;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.BackupRequest;
import dev.lockstep.storage.CheckpointRepair;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.DamagedLog;
import dev.lockstep.storage.DecisionSource;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.LastBackup;
import dev.lockstep.storage.TaskQueue;
import dev.lockstep.storage.WorkCheckpoint;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the parts that check, repair, shrink and vouch for a replica's stored data, and owns
 * their threads.
 */
@NullMarked
public final class StorageCare implements PeerRepairs.Connection {
  private static final Logger LOG = LoggerFactory.getLogger(StorageCare.class);

  private static final long SUMMARY_MILLIS = 2000;
  private static final long LOOK_MILLIS = 250;
  private static final long END_SECONDS = 10;
  private static final long STOP_SECONDS = 5;
  private static final long STOP_LOOK_MILLIS = 10;
  private static final int CERTIFICATE_LOOKS = 50;

  private final ReplicaSetup given;
  private final int self;
  private final Environment environment;
  private final Links network;
  private final CoreAccess core;
  private final FreeSpace space;
  private final MeterRegistry registry;
  private final ProvenViews views;
  private final StorageDamage damage;
  private final StorageServer server;
  private final StorageLinks links;
  private final PeerRepairs repairs;
  private final DiskProbe probe = new DiskProbe();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final List<TaskQueue> running = new ArrayList<>();

  /** The views in the log, which are checked only if a start has to ask its peers. */
  private List<Record> standing = List.of();

  /**
   * The view to which a start has opened links of its own, because the core cannot name its peers
   * yet.
   */
  private volatile @Nullable View early;

  private volatile long openedAt;
  private volatile boolean isRunning;

  /** The instance of the state from which it has started, or -1 until it has one. */
  private volatile long startedFrom = -1;

  private @Nullable Opened opened;
  private volatile CheckpointThread.Task beforeStop = () -> {};

  private record Opened(
      DiskLog log, CheckpointStore store, CheckpointRepair pieces, Optional<StoredState> stored) {}

  public StorageCare(
      ReplicaSetup given,
      Environment environment,
      Links network,
      Executor reader,
      ProtocolLoop protocol,
      FreeSpace space,
      ReplicaCounters counters,
      MeterRegistry registry) {
    this.given = given;
    this.environment = environment;
    this.network = network;
    this.space = space;
    this.registry = registry;
    self = given.self();
    core = new CoreAccess(protocol);
    views = given.proofs();
    damage = new StorageDamage(self, counters, registry);
    server = new StorageServer(given, protocol, space, reader);
    links =
        new StorageLinks(network, protocol.loop(), environment.randomLong(), this::view, server);
    repairs =
        new PeerRepairs(
            self,
            environment,
            given.repairRule(),
            this,
            views,
            damage,
            this::onDamagedLog,
            ended::isDone);
  }

  private View view() {
    View known = early;
    return isRunning || known == null ? core.protocol().view() : known;
  }

  @Override
  public StorageLinks open() throws IOException {
    if (!isRunning && early == null) {
      View newest = newestView();
      early = newest;
      openedAt = environment.nanoTime();
      network.openForRepairs(newest);
    }
    return links;
  }

  @Override
  public Optional<Duration> age() {
    return isRunning
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(environment.nanoTime() - openedAt));
  }

  @Override
  public OptionalLong position() {
    return startedFrom < 0
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(startedFrom, core.protocol().status().lastDelivered()));
  }

  private View newestView() {
    List<CertifiedView> logged =
        standing.stream()
            .filter(Record.Certified.class::isInstance)
            .map(each -> ((Record.Certified) each).view())
            .toList();
    return views.extend(logged).extend(given.givenViews()).newest();
  }

  private void onDamagedLog(DamagedLog log) {
    standing = log.standing();
    server.serve(log::decision);
  }

  public DecisionSource decisions() {
    return repairs;
  }

  public StorageLinks links() {
    return links;
  }

  /** Gives the service the newest checkpoint that is whole or can be made so. */
  public @Nullable Checkpoint restore(
      VoteLog log,
      CheckpointStore store,
      @Nullable StoredState stored,
      StartCheckpoint.Restoring service)
      throws IOException, InterruptedException {
    if (!(log instanceof DiskLog disk)) {
      return StartCheckpoint.restore(self, environment::nanoTime, store, service);
    }
    standing = disk.upkeep().standing();
    server.serve(disk::decisionOrNull);
    CheckpointRepair pieces = new CheckpointRepair(store, repairs);
    opened = new Opened(disk, store, pieces, Optional.ofNullable(stored));
    opened.stored.ifPresent(state -> state.queue().onDamagedIndex(damage::onFound));
    Checkpoint found =
        StartCheckpoint.restore(
            self, environment::nanoTime, store, pieces, disk.firstDecision(), service);
    startedFrom = found == null ? 0 : found.instance();
    return found;
  }

  /** When the core runs, and before its links listen. */
  public void begin(StatusReport status, LongSupplier nanosSinceSnapshot) throws IOException {
    isRunning = true;
    Opened on = opened;
    if (on == null) {
      return;
    }
    Path data = given.data().orElseThrow();
    BackupRequest.accept(data);
    Gauge.builder("lockstep.backup.age", () -> secondsSinceBackup(data))
        .baseUnit("seconds")
        .description(
            "Time since the last recent backup of this replica began; NaN if there was none")
        .register(registry);
    damage.review();
    List<Scrubber.Check> checks =
        new ArrayList<>(
            List.of(
                on.log.upkeep()::check, scrub -> on.pieces.check(scrub, environment.randomLong())));
    on.stored.ifPresent(state -> checks.add(state.queue()::checkIndex));
    new Scrubber(self, checks, on.pieces, damage, environment, ended, registry)
        .begin(start("scrub"));
    repeat("summary", SUMMARY_MILLIS, on.log.upkeep()::summarize);
    repeat("probe", DiskProbe.PERIOD_MILLIS, () -> probe.run(data));
    Renewal renewal =
        new Renewal(
            self,
            core,
            on.log.upkeep(),
            space,
            on.stored,
            () -> stateBytes(on),
            environment::nanoTime);
    Vouching vouching = new Vouching(given, environment, core, links, () -> obstacle(status.ask()));
    BackupServer backups = new BackupServer(data, on.store, vouching, core, environment);
    WorkCheckpoints forWork =
        new WorkCheckpoints(
            self, asking(status, on.store), nanosSinceSnapshot, environment::nanoTime);
    beforeStop = () -> checkpointBeforeStop(forWork);
    repeat(
        "renewal",
        LOOK_MILLIS,
        () -> {
          renewal.look(needsRenewal(on));
          backups.look();
          forWork.look();
        });
  }

  private WorkCheckpoints.Core asking(StatusReport status, CheckpointStore store) {
    return new WorkCheckpoints.Core() {
      private long askedAfter;

      @Override
      public boolean isTaking() throws IOException {
        return core.isTakingCheckpoint();
      }

      @Override
      public boolean ask() throws IOException {
        boolean hasAsked = obstacle(status.ask()).isEmpty() && core.takeCheckpointSoon();
        askedAfter = core.ask(Replica::lastApplied);
        return hasAsked;
      }

      @Override
      public void onTaken() throws IOException {
        List<Long> kept = store.instances();
        // A later one has another cause, such as a switch after which older code is not needed.
        if (!kept.isEmpty() && kept.get(0) <= askedAfter + 1) {
          WorkCheckpoint.note(given.data().orElseThrow(), kept.get(0));
        }
      }
    };
  }

  /**
   * Takes a checkpoint if that shortens the next start, and waits for it for a while. Any thread.
   */
  public void checkpointBeforeStop() throws IOException {
    beforeStop.run();
  }

  private void checkpointBeforeStop(WorkCheckpoints forWork) throws IOException {
    awaitCertificates();
    forWork.onStopping();
    long from = environment.nanoTime();
    while (forWork.follow()
        && environment.nanoTime() - from < TimeUnit.SECONDS.toNanos(STOP_SECONDS)) {
      environment.sleep(STOP_LOOK_MILLIS);
    }
  }

  /** What the fast path has applied is only a vote in the log until its certificate comes. */
  private void awaitCertificates() throws IOException {
    long applied = core.ask(Replica::lastApplied);
    for (int look = 0;
        look < CERTIFICATE_LOOKS && core.ask(Replica::lastDelivered) < applied;
        look++) {
      environment.sleep(STOP_LOOK_MILLIS);
    }
  }

  private double secondsSinceBackup(Path data) {
    return LastBackup.read(data)
        .map(began -> (environment.wallMicros() / 1000 - began.toEpochMilli()) / 1e3)
        .orElse(Double.NaN);
  }

  private long stateBytes(Opened on) {
    return on.stored.isPresent()
        ? on.stored.get().store().bytes()
        : given.innermost() instanceof StateSize sized ? sized.stateBytes() : 0;
  }

  /** New checkpoints would name the pieces of the present segments again. */
  private boolean needsRenewal(Opened on) {
    Set<Path> files = damage.review();
    if (!files.isEmpty()) {
      on.stored.ifPresent(
          state -> on.pieces.lacking(state.queue().pieces()).forEach(files::remove));
    }
    return !files.isEmpty();
  }

  /**
   * A new checkpoint would hide the history that an operator needs to go back behind such a fault.
   */
  private Optional<String> obstacle(ReplicaStatus status) {
    if (ended.isDone() || !status.isLive()) {
      return Optional.of("the replica has stopped or is stuck");
    } else if (status.stuckOrNull() != null || status.divergedOrNull() != null) {
      return Optional.of("the replica is stuck or has diverged");
    }
    return space.isLow()
        ? Optional.of("the replica's disk is too full for another checkpoint")
        : Optional.empty();
  }

  private void repeat(String name, long millis, CheckpointThread.Task task) {
    AtomicBoolean hasFailed = new AtomicBoolean();
    start(name).repeat(() -> hasFailed.set(fails(task, hasFailed.get())), millis);
  }

  private boolean fails(CheckpointThread.Task task, boolean isKnown) {
    try {
      task.run();
      return false;
    } catch (IOException e) {
      if (!isKnown && !ended.isDone()) {
        LOG.warn("replica {}: the upkeep of its stored data failed: {}", self, e.toString());
      }
      return true;
    }
  }

  private TaskQueue start(String name) {
    TaskQueue thread = environment.queue(name);
    running.add(thread);
    return thread;
  }

  /** Any thread. */
  public List<Condition> conditions() {
    List<Condition> all =
        new ArrayList<>(damage.warning().map(Code.STORAGE_DAMAGED::because).stream().toList());
    if (space.isLow()) {
      all.add(
          Code.DISK_FULL.because(
              "its disk is full, with %d MiB left, so it takes no writes"
                  .formatted(space.bytes() >> 20)));
    }
    return all;
  }

  public DiskProbe probe() {
    return probe;
  }

  /** Ends its threads, and waits for them. */
  public void end() throws InterruptedException {
    ended.complete(null);
    links.abandon();
    for (TaskQueue thread : running) {
      environment.await(thread.end(), TimeUnit.SECONDS.toNanos(END_SECONDS));
    }
  }
}
