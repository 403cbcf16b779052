package dev.lockstep.replica.assembly;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.Executable;
import dev.lockstep.api.StoredValues;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.checkpoints.CheckpointHost;
import dev.lockstep.replica.checkpoints.CheckpointThread;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import dev.lockstep.replica.checkpoints.ReadBack;
import dev.lockstep.replica.execution.CodeFindings;
import dev.lockstep.replica.execution.CommandWatch;
import dev.lockstep.replica.execution.EffectCheck;
import dev.lockstep.replica.execution.EffectDigests;
import dev.lockstep.replica.execution.FieldState;
import dev.lockstep.replica.execution.MigrationProgress;
import dev.lockstep.replica.execution.ServiceCode;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.execution.ServiceVersions;
import dev.lockstep.replica.execution.ServiceWork;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.execution.ValueCheck;
import dev.lockstep.replica.log.DiskLog;
import dev.lockstep.replica.log.ReplicaStorage;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.CheckpointManifest;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.EffectRecord;
import dev.lockstep.storage.Environment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes the copy of a data folder as a start would, without a network and without the replica's
 * keys. Its threads are daemons, because a stuck service cannot be stopped.
 */
@NullMarked
public final class OfflineReplica {
  /** What follows the last instance. */
  public enum Ending {
    NOTHING,
    /** The stored values are read, and the state is taken to a later version. */
    MIGRATION,
    CHECKPOINT
  }

  private final ServiceReplica.Builder given;
  private final ReplicaSetup setup;
  private final int self;
  private final long divergedAt;
  private final CommandMarker marker = CommandMarker.inMemory();
  private final BlockingQueue<ServiceWork.Result> results = new LinkedBlockingQueue<>();
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private Optional<String> warning = Optional.empty();
  private Consumer<String> migrationLines = line -> {};
  private Runnable atEnd = () -> {};
  private @Nullable StoredValues earlierValues;
  private int latestVersion = Integer.MAX_VALUE;

  public OfflineReplica(ServiceReplica.Builder given, long divergedAt) {
    this.divergedAt = divergedAt;
    this.given = given;
    setup = new BuilderSetup(given);
    self = given.settings.id();
  }

  /** Why a replica would not start with this service. */
  public Optional<String> refusal() {
    return Optional.ofNullable(failure.getNow(null));
  }

  public boolean keepsStateInFields() {
    return FieldState.isKeptBy(given.service);
  }

  /** The stored values must be read as this replica's code does, if that code made the history. */
  public void compareWith(OfflineReplica earlier, @Nullable EffectRecord newest)
      throws IOException {
    Executable code = earlier.given.service;
    if (newest == null
        || newest.isFrom(ServiceCode.of(code))
        || newest.isFrom(ServiceCode.withoutLibraries(code))) {
      earlierValues = ValueCheck.of(code);
    }
  }

  /** It migrates no further than this, and says from time to time how far it is. */
  public void migrateUpTo(int version, Consumer<String> progress) {
    migrationLines = progress;
    latestVersion = version;
  }

  public Optional<String> warning() {
    return warning;
  }

  /** Runs after a successful execution, while the store is still open. */
  public void atEnd(Runnable inspection) {
    atEnd = inspection;
  }

  /** Executes up to an instance, and records the digests that the copy lacks. Once. */
  public void run(long last, Ending ending, LongConsumer progress)
      throws IOException, InterruptedException {
    try (DiskLog log =
        (DiskLog)
            ReplicaStorage.log(
                setup, Environment.SYSTEM, null, ticket -> {}, nanos -> {}, failure::complete)) {
      EffectCheck check =
          new EffectCheck(
              self,
              log.effects(),
              given.service,
              given.cluster.mode(),
              null,
              divergedAt,
              failure::complete);
      if (ending == Ending.MIGRATION && isRefusedByGate(check)) {
        return;
      }
      CheckpointStore checkpoints = ReplicaStorage.checkpoints(setup);
      StoredState stored = ReplicaStorage.state(setup, Environment.SYSTEM, checkpoints);
      CheckpointThread segments = new CheckpointThread(self, Environment.SYSTEM, failure::complete);
      ServiceExecutor executor =
          new ServiceExecutor(
              self,
              given.service,
              stored == null ? given.state : stored,
              given.replier,
              given.cluster.view().limits().replyCacheBytes(),
              new ReplicaCounters(new int[0]),
              Environment.SYSTEM,
              results::addAll,
              failure::complete);
      AtomicReference<Runnable> explanation = keepLastException(executor);
      try {
        if (stored != null) {
          stored.start(segments, failure::complete);
        }
        executor.setGroup(given.cluster.domains(), given.cluster.verifier(), given.service);
        executor.setListener(setup.prepareService());
        given.state.onUnverified();

        executor.observe(
            new EffectDigests(given.service, stored, check::check).withStates(check::onState),
            marker);
        executor.start();
        Checkpoint start = restore(checkpoints, executor);
        StartState found = log.start(start);
        ServiceVersions versions =
            new ServiceVersions(given.service, ServiceCode.build(given.service), failure::complete);
        executor.startIn(versions, ServiceVersions.viewOf(start, given.cluster.view()));
        // It explains a checkpoint that cannot be read, too.
        versions
            .refusal(setup, found, executor.inForce.get(), last)
            .ifPresent(failure::obtrudeValue);
        OfflineCore core =
            new OfflineCore(
                given.cluster, given.settings, given.credentials, found, stored != null);
        CommandWatch watch =
            new CommandWatch(self, marker, given.settings.stuckAfter(), executor::executing);
        if (stored != null) {
          watch.follow(new MigrationProgress(stored.store(), migrationLines));
        }
        long next = start == null ? 1 : start.instance() + 1;
        while (next <= last && !failure.isDone()) {
          progress.accept(next);
          List<Record.Decided> part = LogReplay.readPart(log, next, last);
          executor.hand(
              core.deliver(part).stream().<ServiceWork.Work>map(ServiceWork.Batch::new).toList());
          await(executor, part.size(), core::onExecuted, watch);
          next += part.size();
        }
        if (ending == Ending.CHECKPOINT && !failure.isDone()) {
          take(
              new OwnCheckpoint(
                  self, last, checkpoints, segments, new ReadBack(null), failure::complete),
              executor,
              core);
        } else if (ending == Ending.MIGRATION && !failure.isDone()) {
          checkValues(check.isUnchanged() ? null : stored, executor);
          int version = Math.min(latestVersion, versions.range().newest());
          migrate(core.view(), version, next, executor, watch);
        }
        warning = check.warning();
        if (failure.isDone()) {
          requireNonNull(explanation.get()).run();
        } else {
          atEnd.run();
        }
      } finally {
        boolean isIdle = executor.end();
        segments.end(() -> {});
        // Native code must not lose its index under a thread that still uses it.
        if (stored != null && segments.hasEnded() && isIdle) {
          stored.index().close();
        }
      }
    }
  }

  /** Exceptions of the past are no news, but the last one may explain a refusal. */
  private AtomicReference<Runnable> keepLastException(ServiceExecutor executor) {
    AtomicReference<Runnable> explanation = new AtomicReference<>(() -> {});
    executor.failures.divertTo((context, thrown) -> {
      if (!failure.isDone()) {
        explanation.set(() -> executor.failures.log(context, thrown));
      }
    });
    return explanation;
  }

  private boolean isRefusedByGate(EffectCheck check) {
    new CodeFindings(setup)
        .refusal(check.past().orElse(CodeFindings.Past.UNKNOWN))
        .ifPresent(failure::complete);
    return failure.isDone();
  }

  private void checkValues(@Nullable StoredState stored, ServiceExecutor executor) {
    StoredValues values = ValueCheck.of(given.service);
    if (stored != null && values != null) {
      new ValueCheck(
              values,
              Optional.ofNullable(given.earlierValues()).orElse(earlierValues),
              executor.inForce.get().inForce())
          .run(stored.store())
          .ifPresent(failure::complete);
    }
  }

  private void migrate(
      View view, int version, long instance, ServiceExecutor executor, CommandWatch watch)
      throws InterruptedException {
    if (version > view.serviceVersion() && !failure.isDone()) {
      View switched = view.raisedTo(Extensions.ofService(version));
      executor.hand(
          List.of(
              new ServiceWork.Batch(
                  new Delivery(instance, 0, Digest.ZERO, 0, 0, List.of(), switched))));
      await(executor, 1, executed -> {}, watch);
      if (executor.inForce.get().isHeld()) {
        failure.complete(executor.inForce.failure() + "; correct it");
      }
    }
  }

  private void take(OwnCheckpoint checkpoint, ServiceExecutor executor, OfflineCore core)
      throws InterruptedException {
    executor.hand(List.of(new ServiceWork.Fix(checkpoint)));
    while (!checkpoint.hasClosedSnapshot() && !failure.isDone()) {
      Thread.sleep(CommandWatch.LOOK_MILLIS);
    }
    CompletableFuture<CheckpointManifest> written = new CompletableFuture<>();
    checkpoint.complete(core::checkpointHead, false, () -> true, written::complete);
    CompletableFuture.anyOf(written, failure).join();
  }

  private @Nullable Checkpoint restore(CheckpointStore checkpoints, ServiceExecutor executor)
      throws IOException, InterruptedException {
    try (CheckpointReader newest = checkpoints.openNewest()) {
      if (newest == null) {
        return null;
      }
      try {
        executor.restore(newest, 0); // only reads are told this time
      } catch (IOException e) {
        failure.complete(e.getMessage());
      }
      return CheckpointHost.checkpoint(newest.manifest());
    }
  }

  private void await(
      ServiceExecutor executor,
      int instances,
      Consumer<ServiceWork.Executed> listener,
      CommandWatch watch)
      throws InterruptedException {
    int left = instances;
    while (left > 0 && !failure.isDone()) {
      if (results.poll(CommandWatch.LOOK_MILLIS, TimeUnit.MILLISECONDS)
          instanceof ServiceWork.Executed executed) {
        listener.accept(executed);
        executor.onTaken(List.of(executed));
        left--;
      } else {
        watch.look(System.nanoTime());
        watch
            .stuck()
            .ifPresent(
                command -> failure.complete("the service is stuck in " + command.describe()));
      }
    }
  }
}
