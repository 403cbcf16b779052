package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.DurableMove;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
final class BackupFolder {
  private final Path target;
  private final Path work;

  /** The last instance of the earlier backup; -1 without one. */
  private final long earlier;

  /** Creates the folder to work in. */
  BackupFolder(Path given, ClusterConfig cluster) throws IOException {
    boolean exists = Files.exists(given);
    target = exists ? given.toRealPath() : given;
    earlier = exists ? earlierInstance(given, cluster) : -1;
    work = exists ? beside(".new") : target;
    if (exists) {
      for (Path left : List.of(work, beside(".old"))) {
        if (Files.exists(left)) {
          throw new IOException(
              left
                  + " exists, perhaps from a backup that is running or was interrupted; delete it, or move it away");
        }
      }
    }
    ClusterDirectory.createPrivate(work);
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
    try (Stream<Path> entries = Files.list(folder)) {
      Set<String> own = Set.of(Backup.STATE, Backup.SERVICE, BackupManifest.FILE, "cluster.yaml");
      Optional<Path> foreign =
          entries.filter(each -> !own.contains(each.getFileName().toString())).findAny();
      if (foreign.isPresent()) {
        throw new IOException(
            foreign.get()
                + " is no part of a backup and would be lost; move it away, or choose a new folder");
      }
    }
    return BackupManifest.verify(folder).map(BackupManifest::instance).orElse(0L);
  }

  private Path beside(String suffix) {
    return target.resolveSibling(target.getFileName() + suffix);
  }

  /** Where the new backup is written. */
  Path work() {
    return work;
  }

  /** The data folder of the earlier backup, if there is one. */
  Optional<Path> earlierState() {
    return earlier < 0 ? Optional.empty() : Optional.of(target.resolve(Backup.STATE));
  }

  /** The new backup is complete and durable, and reaches this instance. */
  void commit(long instance) throws IOException {
    if (earlier < 0) {
      return;
    } else if (instance < earlier) {
      throw new IOException(
          "%s holds instance %d, and this replica only %d; use another replica, or a new folder"
              .formatted(target, earlier, instance));
    }
    Path old = beside(".old");
    DurableMove.replace(target, old);
    DurableMove.replace(work, target);
    FolderTrees.delete(old);
  }

  /** The new backup failed. */
  void abort() throws IOException {
    if (earlier >= 0
        ? Files.exists(target) && Files.exists(work)
        : !Files.exists(work.resolve(Backup.STATE))) {
      FolderTrees.delete(work);
    }
  }
}
