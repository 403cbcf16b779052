package dev.lockstep.replica;

import dev.lockstep.api.StateSize;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.storage.BackupRequest;
import dev.lockstep.storage.CheckpointRepair;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.DamagedLog;
import dev.lockstep.storage.DecisionSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the parts that check, repair, shrink and vouch for a replica's stored data, and owns
 * their threads.
 */
@NullMarked
final class StorageCare {
  private static final Logger LOG = LoggerFactory.getLogger(StorageCare.class);

  private static final long SUMMARY_MILLIS = 2000;
  private static final long LOOK_MILLIS = 250;
  private static final long END_SECONDS = 10;

  private final ServiceReplica.Builder given;
  private final int self;
  private final ReplicaThreads threads;
  private final CoreAccess core;
  private final FreeSpace space;
  private final MeterRegistry registry;
  private final ProvenViews views;
  private final StorageDamage damage;
  private final StorageServer server;
  private final RepairLinks connection;
  private final PeerRepairs repairs;
  private final DiskProbe probe = new DiskProbe();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final List<Thread> running = new ArrayList<>();

  /** The views in the log, which are checked only if a start has to ask its peers. */
  private List<Record> standing = List.of();

  private @Nullable StorageLinks links;
  private @Nullable Opened opened;

  private record Opened(
      DiskLog log, CheckpointStore store, CheckpointRepair pieces, Optional<StoredState> stored) {}

  StorageCare(
      ServiceReplica.Builder given,
      ReplicaThreads threads,
      ProtocolLoop protocol,
      FreeSpace space,
      ReplicaCounters counters,
      MeterRegistry registry) {
    this.given = given;
    this.threads = threads;
    this.space = space;
    this.registry = registry;
    self = given.settings.id();
    core = new CoreAccess(protocol);
    views = ViewProofs.of(given.cluster);
    damage = new StorageDamage(self, counters, registry);
    server = new StorageServer(given, protocol, space, threads.reader());
    connection = new RepairLinks(given, threads, this::newestView, server);
    repairs =
        new PeerRepairs(
            self, connection, views, damage, this::onDamagedLog, () -> ended.getCount() == 0);
  }

  private View newestView() {
    List<CertifiedView> logged =
        standing.stream()
            .filter(Record.Certified.class::isInstance)
            .map(each -> ((Record.Certified) each).view())
            .toList();
    return views.extend(logged).extend(given.views).newest();
  }

  private void onDamagedLog(DamagedLog log) {
    standing = log.standing();
    server.serve(log::decision);
  }

  DecisionSource decisions() {
    return repairs;
  }

  /** Makes the replica's links to its peers. */
  PeerLinks links(ReplicaNetwork network) {
    links =
        new StorageLinks(
            network,
            threads.protocolLoop(),
            Optional.of(core.protocol()),
            core.protocol()::view,
            server);
    return links.links();
  }

  /** Gives the service the newest checkpoint that is whole or can be made so. */
  @Nullable Checkpoint restore(
      VoteLog log,
      CheckpointStore store,
      @Nullable StoredState stored,
      StartCheckpoint.Restoring service)
      throws IOException, InterruptedException {
    if (!(log instanceof DiskLog disk)) {
      return StartCheckpoint.restore(self, store, service);
    }
    standing = disk.upkeep().standing();
    server.serve(disk::decisionOrNull);
    CheckpointRepair pieces = new CheckpointRepair(store, repairs);
    opened = new Opened(disk, store, pieces, Optional.ofNullable(stored));
    opened.stored.ifPresent(state -> state.queue().onDamagedIndex(damage::onFound));
    return StartCheckpoint.restore(self, store, pieces, disk.firstDecision(), service);
  }

  /** When the core runs, and before its links listen. */
  void begin(StatusReport status, Verifier verifier) throws IOException {
    StorageLinks peers = Objects.requireNonNull(links);
    connection.switchTo(peers);
    Opened on = opened;
    if (on == null) {
      return;
    }
    Path data = given.settings.data().orElseThrow();
    BackupRequest.accept(data);
    damage.review();
    List<Scrubber.Check> checks =
        new ArrayList<>(List.of(on.log.upkeep()::check, on.pieces::check));
    on.stored.ifPresent(state -> checks.add(state.queue()::checkIndex));
    start("scrub", new Scrubber(self, checks, on.pieces, damage, ended, registry));
    repeat("summary", SUMMARY_MILLIS, on.log.upkeep()::summarize);
    repeat("probe", DiskProbe.PERIOD_MILLIS, () -> probe.run(data));
    Renewal renewal =
        new Renewal(self, core, on.log.upkeep(), space, on.stored, () -> stateBytes(on));
    Vouching vouching = new Vouching(given, verifier, core, peers, () -> obstacle(status.ask()));
    BackupServer backups = new BackupServer(data, on.store, vouching, core);
    repeat(
        "renewal",
        LOOK_MILLIS,
        () -> {
          renewal.look(needsRenewal(on));
          backups.look();
        });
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
    if (ended.getCount() == 0 || !status.isLive()) {
      return Optional.of("the replica has stopped or is stuck");
    } else if (status.stuckOrNull() != null || status.divergedOrNull() != null) {
      return Optional.of("the replica is stuck or has diverged");
    }
    return space.isLow()
        ? Optional.of("the replica's disk is too full for another checkpoint")
        : Optional.empty();
  }

  private void repeat(String name, long millis, CheckpointThread.Task task) {
    start(
        name,
        () -> {
          try {
            boolean hasFailed = false;
            while (!ended.await(millis, TimeUnit.MILLISECONDS)) {
              hasFailed = fails(task, hasFailed);
            }
          } catch (InterruptedException e) {
            throw new IllegalStateException("it was interrupted", e);
          }
        });
  }

  private boolean fails(CheckpointThread.Task task, boolean isKnown) {
    try {
      task.run();
      return false;
    } catch (IOException e) {
      if (!isKnown && ended.getCount() > 0) {
        LOG.warn("replica {}: the upkeep of its stored data failed: {}", self, e.toString());
      }
      return true;
    }
  }

  private void start(String name, Runnable work) {
    Thread thread = threads.named(name).newThread(work);
    running.add(thread);
    thread.start();
  }

  /** Any thread. */
  List<Condition> conditions() {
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

  DiskProbe probe() {
    return probe;
  }

  /** Ends its threads, and waits for them. */
  void end() throws InterruptedException {
    ended.countDown();
    connection.close();
    for (Thread thread : running) {
      thread.join(TimeUnit.SECONDS.toMillis(END_SECONDS));
    }
  }
}
