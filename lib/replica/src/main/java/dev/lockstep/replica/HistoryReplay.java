package dev.lockstep.replica;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.replica.assembly.OfflineReplica;
import dev.lockstep.replica.execution.ServiceCode;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.EffectFiles;
import dev.lockstep.storage.EffectRecord;
import dev.lockstep.storage.LogException;
import dev.lockstep.storage.LogReader;
import dev.lockstep.storage.StateCopy;
import dev.lockstep.storage.WorkCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tries a service on the history of a replica or a backup: its newest checkpoint and the decisions
 * after it. It works on a copy, so the replica may run. The service gets {@link
 * Recoverable#onUnverified} first, and its background tasks do not run. Not thread-safe.
 */
@NullMarked
public final class HistoryReplay {
  /**
   * What a replay found.
   *
   * @param checkpoint the instance after which it began
   * @param last the last instance of the history
   * @param compared how many of the instances between them have a digest
   * @param refusal why a replica would not start with this code
   * @param warning names a difference under unchanged code, with which a replica does start
   */
  public record Result(
      long checkpoint,
      long last,
      long compared,
      Optional<String> refusal,
      Optional<String> warning) {
    /** How many instances have no digest, so that a change of their effects goes unnoticed. */
    public long unchecked() {
      return last - checkpoint - compared;
    }
  }

  private final ClusterConfig cluster;
  private final List<CertifiedView> views;
  private final ReplicaSettings settings;
  private final Path data;
  private @Nullable Function<ServiceHost, ? extends Executable> earlier;
  private LongConsumer progress = instance -> {};
  private Consumer<String> migrationProgress = line -> {};
  private @Nullable Function<ServiceHost, ? extends Executable> reader;
  private boolean acceptsFindings;
  private int latestVersion = Integer.MAX_VALUE;

  private HistoryReplay(
      ClusterConfig cluster, List<CertifiedView> views, ReplicaSettings settings, Path data) {
    this.cluster = cluster;
    this.views = views;
    this.settings = settings;
    this.data = data;
  }

  /** Takes the folder of a replica, or one that {@code lockstep backup} wrote. It reads no keys. */
  public static HistoryReplay of(Path folder) throws IOException {
    Path state = folder.resolve("state");
    if (Files.exists(folder.resolve("replica.yaml"))) {
      ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(folder);
      return new HistoryReplay(
          replica.cluster(),
          replica.views().chain(),
          replica.settings(),
          replica.settings().data().orElseThrow());
    } else if (!Files.isDirectory(state)) {
      throw new IOException(folder + " is neither a replica's folder nor a backup");
    }
    ClusterConfig saved = ClusterDirectory.open(folder).cluster();
    LogReader.Header header = new LogReader(state, saved.view().codecLimits()).header();
    if (header == null) {
      throw new IOException(folder + " is not a complete backup: its log has no header");
    }
    return new HistoryReplay(saved, List.of(), ReplicaSettings.embedded(header.replica()), state);
  }

  /** The group whose history it is. */
  public ClusterConfig cluster() {
    return cluster;
  }

  /** The folder with its log and checkpoints. */
  public Path data() {
    return data;
  }

  /**
   * Whether the newest digest is from this code, so that a restart with it is no change. Empty
   * without digests.
   */
  public Optional<Boolean> isFrom(Class<?> service) throws IOException {
    EffectRecord newest = newestRecord(data);
    return newest == null
        ? Optional.empty()
        : Optional.of(newest.lastCode() == ServiceCode.of(service));
  }

  /** The fingerprint of a service's code, as a replica that runs it reports it in its status. */
  public static String fingerprint(Class<?> service) throws IOException {
    return ServiceCode.text(ServiceCode.of(service));
  }

  /**
   * The code that made the history. It runs first if it keeps state in fields, whose snapshots are
   * then compared, or if digests are missing, as in data of release 0.4. New code must read each
   * stored value as this code does.
   */
  public HistoryReplay earlierCode(Function<ServiceHost, ? extends Executable> service) {
    earlier = service;
    return this;
  }

  /** See {@link ServiceReplica.Builder#earlierCode}. This code only reads the stored values. */
  public HistoryReplay earlierReader(Function<ServiceHost, ? extends Executable> service) {
    reader = service;
    return this;
  }

  /** See {@link ServiceReplica.Builder#acceptFindings}. */
  public HistoryReplay acceptFindings() {
    acceptsFindings = true;
    return this;
  }

  /** Tries no migration beyond this version. */
  public HistoryReplay migratingUpTo(int version) {
    latestVersion = version;
    return this;
  }

  /** The listener hears the instance that is executed next, from time to time. */
  public HistoryReplay reporting(LongConsumer listener) {
    progress = listener;
    return this;
  }

  /** The listener gets a line for people every few seconds while a migration advances. */
  public HistoryReplay reportingMigration(Consumer<String> listener) {
    migrationProgress = listener;
    return this;
  }

  /**
   * Checks the bytecode of new code, executes the history, reads all stored values, and then runs
   * the migrations to the code's newest version.
   *
   * @param service makes a service that is {@link Recoverable} too, with its wrappers
   * @param scratch an empty folder for the copy, which is the caller's to delete
   * @throws IOException if the history cannot be copied or read
   */
  public Result run(Function<ServiceHost, ? extends Executable> service, Path scratch)
      throws IOException, InterruptedException {
    Path copy = scratch.resolve("first");
    StateCopy.Result copied;
    try {
      copied = copyWithHistory(copy);
    } catch (LogException.Empty e) {
      return new Result(0, 0, 0, Optional.empty(), Optional.empty());
    }
    long start = copied.checkpoint();
    long last = copied.lastDecision();
    // The earlier code has not got past its newest digest, and the next command may be why.
    EffectRecord newest = newestRecord(copy);
    long executed = newest == null ? last : newest.digest().instance();
    OfflineReplica before = earlier == null ? null : offline(earlier, copy);
    if (before != null
        && executed > start
        && (before.keepsStateInFields()
            || countRecords(copy, start, executed) < executed - start)) {
      before.run(executed, OfflineReplica.Ending.NOTHING, progress);
      Path fresh = scratch.resolve("second"); // without that code's files, index and stuck thread
      copy(copy, fresh);
      copy = fresh;
    }
    long compared = countRecords(copy, start, last);
    OfflineReplica replica = offline(service, copy);
    if (before != null) {
      replica.compareWith(before, newest);
    }
    replica.migrateUpTo(latestVersion, migrationProgress);
    replica.run(last, OfflineReplica.Ending.MIGRATION, progress);
    return new Result(start, last, compared, replica.refusal(), replica.warning());
  }

  /**
   * Executes the history up to an instance after its checkpoint, and returns the hash of a
   * checkpoint there. The other arguments are those of {@link #run}.
   */
  public Digest stateHash(
      long instance, Function<ServiceHost, ? extends Executable> service, Path scratch)
      throws IOException, InterruptedException {
    Path copy = execute(instance, service, scratch, OfflineReplica.Ending.CHECKPOINT, () -> {});
    try (CheckpointReader taken = CheckpointStore.readNewest(copy, cluster.clusterDigest())) {
      return taken.manifest().stateHash();
    }
  }

  /**
   * Executes the history up to an instance, and then runs an action, which may read the service and
   * its store.
   */
  public void inspect(
      long instance,
      Function<ServiceHost, ? extends Executable> service,
      Path scratch,
      Runnable action)
      throws IOException, InterruptedException {
    execute(instance, service, scratch, OfflineReplica.Ending.NOTHING, action);
  }

  private Path execute(
      long instance,
      Function<ServiceHost, ? extends Executable> service,
      Path scratch,
      OfflineReplica.Ending ending,
      Runnable action)
      throws IOException, InterruptedException {
    Path folder = scratch.resolve("first");
    copy(data, folder);
    OfflineReplica replica = offline(service, folder);
    replica.atEnd(action);
    replica.run(instance, ending, progress);
    if (replica.refusal().isPresent()) {
      throw new IOException(data + " cannot be replayed: " + replica.refusal().get());
    }
    return folder;
  }

  /** A checkpoint for work may have no decisions after it, so an earlier state is better. */
  private StateCopy.Result copyWithHistory(Path to) throws IOException {
    long forWork = WorkCheckpoint.in(data);
    try {
      return forWork == 0
          ? copy(data, to)
          : copier(data).avoiding(forWork).backUpTo(to, settings.id());
    } catch (StateCopy.Incomplete earlierStateIsGone) {
      return copy(data, to);
    }
  }

  private StateCopy.Result copy(Path from, Path to) throws IOException {
    return copier(from).backUpTo(to, settings.id());
  }

  private StateCopy copier(Path from) throws IOException {
    return new StateCopy(from, cluster.storageDigest(), ViewProofs.of(cluster).extend(views))
        .reusing(from);
  }

  private OfflineReplica offline(Function<ServiceHost, ? extends Executable> service, Path copy)
      throws IOException {
    ServiceReplica.Builder builder =
        ServiceReplica.hosting(
            cluster,
            settings.toBuilder().data(copy, Durability.MEMORY).build(),
            ReplicaCredentials.generate("replay"),
            host -> (Executable & Recoverable) service.apply(host));
    builder.acceptsFindings = acceptsFindings;
    builder.earlierCode = reader;
    return new OfflineReplica(builder, DivergenceMarks.read(data).first());
  }

  private static @Nullable EffectRecord newestRecord(Path folder) throws IOException {
    try (EffectFiles files = EffectFiles.readOnly(folder)) {
      return files.newest();
    }
  }

  private static long countRecords(Path folder, long after, long last) throws IOException {
    long count = 0;
    try (EffectFiles files = EffectFiles.readOnly(folder)) {
      for (long instance = after + 1; instance <= last; instance++) {
        count += files.read(instance) == null ? 0 : 1;
      }
    }
    return count;
  }
}
