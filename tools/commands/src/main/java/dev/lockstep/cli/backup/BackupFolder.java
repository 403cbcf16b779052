package dev.lockstep.cli.backup;

import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.Vouchers;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The folder that a backup goes to. An earlier backup in it stays whole until the new one is: that
 * is made beside it, with links to the pieces that both have, and then takes its name.
 */
@NullMarked
final class BackupFolder implements Closeable {
  static final String SCRATCH = ".unfinished-backup";

  private final Path target;

  /** Holds the next three. A run that gets the lock may clear away what a dead one left. */
  private final Path scratch;

  private final Path work;
  private final Path old;
  private final Path lockFile;
  private final FileChannel lock;

  /** The last instance of the earlier backup; -1 without one. */
  private long earlier = -1;

  /** Keeps other runs out until it is closed. */
  BackupFolder(Path given) throws IOException {
    target = Files.exists(given) ? given.toRealPath() : given;
    scratch = target.resolveSibling(target.getFileName() + SCRATCH);
    work = scratch.resolve("new");
    old = scratch.resolve("old");
    lockFile = scratch.resolve("lock");
    if (!Files.isDirectory(scratch, LinkOption.NOFOLLOW_LINKS)) {
      ClusterDirectory.createPrivate(scratch);
    }
    lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    // A run that has just ended deletes the file before it lets go of the lock.
    if (!isLocked(lock) || !Files.exists(lockFile)) {
      lock.close();
      throw new IOException("another backup to " + given + " is running");
    }
  }

  private static boolean isLocked(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException inThisProcess) {
      return false;
    }
  }

  /** Returns the new, empty folder to work in. */
  Path begin(ClusterConfig cluster) throws IOException {
    clear();
    earlier = Files.exists(target) ? earlierInstance(target, cluster) : -1;
    ClusterDirectory.createPrivate(work);
    return work;
  }

  private static long earlierInstance(Path folder, ClusterConfig cluster) throws IOException {
    if (!Files.isDirectory(Backup.pieces(folder))
            && !ReservedParameters.isStoreOnDisk(cluster.parameters())
        || !Files.exists(folder.resolve(BackupManifest.FILE))) {
      throw new IOException(folder + " exists already; choose a new folder");
    } else if (!ClusterDirectory.open(folder)
        .cluster()
        .configurationDigest()
        .equals(cluster.configurationDigest())) {
      throw new IOException(
          folder + " holds a backup of another group or generation; choose a new folder");
    }
    Optional<Path> foreign = foreignEntry(folder);
    if (foreign.isPresent()) {
      throw new IOException(
          foreign.get()
              + " is no part of a backup and would be lost; move it away, or choose a new folder");
    }
    return BackupManifest.verify(folder).map(BackupManifest::instance).orElse(0L);
  }

  /** Something in a backup's folder that the command did not put there. */
  static Optional<Path> foreignEntry(Path backup) throws IOException {
    Set<String> own = Set.of(Backup.STATE, Backup.SERVICE, BackupManifest.FILE, "cluster.yaml");
    try (Stream<Path> entries = Files.list(backup)) {
      return entries.filter(each -> !own.contains(each.getFileName().toString())).findAny();
    }
  }

  /** The data folder of the earlier backup, if there is one. */
  Optional<Path> earlierState() {
    return earlier < 0 ? Optional.empty() : Optional.of(target.resolve(Backup.STATE));
  }

  /**
   * Refuses to replace the earlier backup by one whose replica differs from others in a further
   * respect.
   */
  void requireNoWorse(Divergence found, LocalReplica source) throws IOException {
    if (earlier < 0) {
      return;
    }
    Divergence kept = DivergenceMarks.read(target.resolve(Backup.STATE));
    boolean isWorse =
        found.state() > 0
            ? kept.state() == 0
            : found.isFound() && !kept.isFound() && repliesCount(source);
    if (isWorse) {
      throw new IOException(
          "this replica differs from others since instance %d, so the backup in %s is kept; use another replica, or a new folder"
              .formatted(found.first(), target));
    }
  }

  /**
   * Whether replies that differ are a reason to keep the earlier backup. They vary by design in
   * some services, which a running replica can tell, but never in a ledger. If the replica does not
   * answer, a backup with vouchers is kept: the job that made it finds a running replica again.
   */
  private boolean repliesCount(LocalReplica source) throws IOException {
    if (source.directory().cluster().parameters().containsKey(GroupExtension.LEDGER)) {
      return true;
    }
    AdminClient.Answer answer = source.ask();
    return answer.statusOrNull() == null
        ? Vouchers.read(target.resolve(Backup.STATE)).isPresent()
        : answer.divergence().isPresent();
  }

  /** The new backup is complete and durable, and reaches this instance. */
  void commit(long instance) throws IOException {
    if (instance < earlier) {
      throw new IOException(
          "%s holds instance %d, and this replica only %d; use another replica, or a new folder"
              .formatted(target, earlier, instance));
    }
    if (earlier >= 0) {
      DurableMove.replace(target, old);
    }
    DurableMove.replace(work, target);
  }

  private void clear() throws IOException {
    if (Files.exists(old) && Files.exists(work) && !Files.exists(target)) {
      DurableMove.replace(old, target); // the run ended between its two renames
    }
    for (Path left : List.of(work, old)) {
      if (Files.exists(left)) {
        FolderTrees.delete(left);
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      clear();
      Files.delete(lockFile);
    }
    // Fails if the next run has begun.
    scratch.toFile().delete();
  }
}
