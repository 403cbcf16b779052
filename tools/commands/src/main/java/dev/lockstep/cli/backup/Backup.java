package dev.lockstep.cli.backup;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.CarriedValues;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.LogReader;
import dev.lockstep.storage.LogVerifier;
import dev.lockstep.storage.rolling.RollingContent;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A backup folder that passed its audit.
 *
 * @param cluster the configuration when the backup was made
 * @param views the chain of views in the backup
 * @param instance the last instance of its state
 * @param checkpoint the instance of its checkpoint, or 0
 * @param manifest empty in a backup of an earlier release
 */
@NullMarked
public record Backup(
    Path path,
    ClusterConfig cluster,
    ProvenViews views,
    long instance,
    long checkpoint,
    Optional<BackupManifest> manifest) {
  /** The data folder inside a backup. */
  static final String STATE = "state";

  /** The service's own folder, in a backup and in a data folder. */
  static final String SERVICE = "service";

  /** The folder of a backup that holds the pieces of a rolling checkpoint. */
  static Path pieces(Path backup) {
    return backup.resolve(STATE).resolve("pieces");
  }

  /** Works on the service's part of a checkpoint. */
  interface SnapshotUse {
    void accept(InputStream snapshot) throws IOException;
  }

  /**
   * Copies the service's files that belong to the state in a backup, from one folder to another.
   */
  static void copyServiceFiles(Path backup, ReplicaDirectory replica, Path from, Path to)
      throws IOException {
    GroupExtension extension = Applications.extensionOfReplica(replica);
    Path source = from.resolve(SERVICE);
    Path target = to.resolve(SERVICE);
    if (!withSnapshot(
        backup, replica.cluster(), extension, in -> extension.copyFiles(in, source, target))) {
      extension.copyFilesWithoutCheckpoint(source, target);
    }
  }

  /** Returns false, having done nothing, without a checkpoint or an extension. */
  private static boolean withSnapshot(
      Path backup, ClusterConfig cluster, GroupExtension extension, SnapshotUse use)
      throws IOException {
    if (extension != GroupExtension.NONE) {
      try (CheckpointReader newest =
          CheckpointStore.readNewest(backup.resolve(STATE), cluster.clusterDigest())) {
        if (newest != null) {
          use.accept(RollingContent.ownSnapshot(newest.content()));
          return true;
        }
      }
    }
    return false;
  }

  /** Reads and audits a backup; changes nothing. */
  static Backup open(Path path) throws IOException {
    if (!Files.isDirectory(path.resolve(STATE)) || !Files.exists(path.resolve("cluster.yaml"))) {
      throw new IOException(
          path + " is not a complete backup: it needs cluster.yaml and the folder " + STATE);
    }
    Optional<BackupManifest> manifest = BackupManifest.verify(path);
    ClusterConfig cluster = ClusterDirectory.open(path).cluster();
    ProvenViews views = ViewProofs.of(cluster);
    LogVerifier.Report report =
        LogVerifier.verify(path.resolve(STATE), cluster.storageDigest(), views);
    if (!report.isInOrder()) {
      throw new IOException(path + " failed verification: " + report.summary());
    }
    if (report.checkpoints().size() > 1) {
      throw new IOException(
          path + " holds several checkpoints, so it is not as 'lockstep backup' wrote it");
    }
    long checkpoint = report.checkpoints().stream().mapToLong(Long::longValue).max().orElse(0);
    long instance = Math.max(checkpoint, report.lastDecision());
    if (manifest.isPresent() && manifest.get().instance() != instance) {
      throw BackupManifest.incomplete(
          path,
          "it was made at instance "
              + manifest.get().instance()
              + " and holds instance "
              + instance);
    } else if (instance == 0) {
      throw new IOException(path + " holds no checkpoint and no decision");
    }
    GroupExtension extension = Applications.extension(cluster);
    withSnapshot(path, cluster, extension, in -> extension.checkFiles(in, path.resolve(SERVICE)));
    return new Backup(path, cluster, views, instance, checkpoint, manifest);
  }

  /** Throws with one sentence if a backup has lost any of its listed files. */
  public static void requireComplete(Path path) throws IOException {
    BackupManifest.verify(path);
  }

  /** The same backup without the decisions after an instance. */
  Backup until(long last) throws IOException {
    // A restore cannot be taken back in part: the generations of cluster.yaml must ascend.
    long first =
        cluster.restored().stream()
            .mapToLong(Domains.Restored::after)
            .reduce(Math.max(1, checkpoint), Math::max);
    if (last < first || last > instance) {
      throw new IOException(
          "--until is %d, but %s can give only the states after instances %d to %d"
              .formatted(last, path, first, instance));
    }
    return new Backup(path, cluster, views, last, checkpoint, manifest);
  }

  /**
   * The group's own time of this state. Unlike the time in the manifest, no single replica can
   * choose it.
   */
  Instant orderedTime() throws IOException {
    AtomicLong micros = new AtomicLong();
    long checkpoint;
    try (CheckpointReader newest =
        CheckpointStore.readNewest(path.resolve(STATE), cluster.clusterDigest())) {
      checkpoint = newest == null ? 0 : newest.manifest().instance();
      micros.set(newest == null ? 0 : CheckpointHead.timeMicros(newest.manifest().head()));
    } catch (DecodeException e) {
      throw new IOException("the checkpoint in " + path + " cannot be read", e);
    }
    log()
        .read(
            new LogReader.Visitor() {
              @Override
              public void onEntry(LogReader.Entry entry) {
                if (entry.record() instanceof Record.Decided decided
                    && decided.batch().instance() > checkpoint
                    && decided.batch().instance() <= instance
                    && decided.batch().header().timestampMicros() != Batch.NOOP_MICROS
                    && decided.batch().header().view() <= views.newest().id()) {
                  // Not the highest, because the time may have been set back.
                  micros.set(decided.batch().header().timestampMicros());
                }
              }

              @Override
              public void onProblem(String problem) throws IOException {
                throw BackupManifest.incomplete(path, problem);
              }
            });
    return Instant.ofEpochSecond(TimeUnit.MICROSECONDS.toSeconds(micros.get()));
  }

  /** Whether it says itself that it may have lacked writes when it was made. */
  boolean isStale() {
    return !manifest.flatMap(BackupManifest::isRecent).orElse(true);
  }

  /** Audits the backups of several replicas of one generation. The furthest comes first. */
  static List<Backup> openSurvivors(Path first, List<Path> others) throws IOException {
    List<Backup> all = new ArrayList<>(List.of(open(first)));
    for (Path each : others) {
      Backup other = open(each);
      if (!other.cluster.configurationDigest().equals(all.get(0).cluster.configurationDigest())) {
        throw new IOException(each + " is a backup of another group or generation than " + first);
      }
      for (Backup known : all) {
        if (known.log().header().replica() == other.log().header().replica()) {
          throw new IOException(
              "%s and %s claim to be backups of the same replica; give only the one from that replica's machine"
                  .formatted(known.path, each));
        }
        Forks.requireNone(known, other);
      }
      all.add(other);
    }
    all.sort(Comparator.comparingLong(Backup::instance).reversed());
    return all;
  }

  /**
   * Whether the members without a backup could have decided the instance after the first backup's.
   * A Byzantine replica may claim a heavier member's id, so there the survivors count as the
   * lightest.
   */
  static boolean othersAreQuorum(List<Backup> survivors) throws IOException {
    View view = survivors.get(0).views.at(survivors.get(0).instance + 1);
    QuorumSystem quorums = new QuorumSystem(view, QuorumRule.STANDARD);
    long others = -1L >>> (Long.SIZE - view.size());
    List<Integer> claimed = new ArrayList<>();
    for (Backup each : survivors) {
      claimed.add(each.log().header().replica());
    }
    List<Integer> lightest =
        view.members().stream()
            .sorted(Comparator.comparingInt(View.Member::weight))
            .map(View.Member::replica)
            .limit(claimed.stream().filter(view::contains).count())
            .toList();
    for (int replica : view.byzantine() ? lightest : claimed) {
      others &= ~quorums.bit(replica);
    }
    return quorums.isVoteQuorum(others);
  }

  /** Chooses among its undecided votes and those of survivors that reach no further. */
  CarriedValues carried(List<Backup> others, CarriedValues.Witnesses witnesses) throws IOException {
    return CarriedValues.choose(
        state(), instance, others.stream().map(Backup::state).toList(), views, witnesses);
  }

  Path state() {
    return path.resolve(STATE);
  }

  LogReader log() {
    return new LogReader(path.resolve(STATE), cluster.view().codecLimits());
  }

  /** Whether the folder looks like a backup, and not like a replica's. */
  public static boolean isIn(Path path) {
    return !Files.exists(path.resolve("replica.yaml"))
        && Stream.of(STATE, BackupManifest.FILE).map(path::resolve).anyMatch(Files::exists);
  }

  /** What it holds, and whether that is known to be all. */
  String describe() {
    return manifest
        .map(each ->
            "%s is complete: it holds the state after instance %d, and was made at %s."
                .formatted(path, instance, each.made()))
        .orElse(
            ("%s holds the state after instance %d. An earlier release made it without a list of its files,"
                    + " so it cannot be checked whether its end is missing.")
                .formatted(path, instance));
  }

  /** Prints a warning if it was not recent. */
  void warnIfStale(PrintWriter out) {
    if (isStale()) {
      out.println(
          "WARNING: it was not known to be recent when it was made. Its replica was stopped, behind or without a quorum.");
    }
  }

  /** Prints a warning if the replica of a backup had diverged. */
  static void warnOf(Divergence found, PrintWriter out) {
    if (found.isFound()) {
      out.printf(
          "WARNING: its replica differed from others since instance %d. The group may have acknowledged other results.%n",
          found.first());
    }
  }
}
