package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A folder of backups that are named by their time, with the link {@value #LATEST} to the newest.
 */
@NullMarked
record BackupSeries(Path folder) {
  private static final String LATEST = "latest";
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final String NAMES = "\\d{4}-\\d\\d-\\d\\dT\\d{6}\\.\\d{3}Z";

  /** An interrupted deletion must not leave a part of a backup under its name. */
  private static final String DISCARDED = "discarded";

  /** Returns the place for the next backup. */
  Path next(Instant now) throws IOException {
    if (Backup.isIn(folder)) {
      throw new IOException(folder + " is a backup itself; --keep needs a folder for several");
    } else if (Files.exists(folder.resolve(LATEST))
        && !Files.isSymbolicLink(folder.resolve(LATEST))) {
      throw new IOException(
          folder.resolve(LATEST)
              + " is not a link, and --keep needs that name; move it away, or choose a new folder");
    } else if (!Files.exists(folder)) {
      ClusterDirectory.createPrivate(folder);
    }
    // No later run has the same name, so none would clear what a killed one has left.
    for (Path left : named(NAMES + Pattern.quote(BackupFolder.SCRATCH))) {
      new BackupFolder(Path.of(left.toString().replaceFirst("\\.[^.]*$", ""))).close();
    }
    return folder.resolve(NAME.format(now));
  }

  /**
   * Makes a finished backup the latest, and deletes its group's oldest others beyond this number.
   */
  void add(Path backup, int keep, Consumer<String> warnings) throws IOException {
    Path link = folder.resolve(LATEST + ".new");
    Files.deleteIfExists(link);
    DurableMove.replace(
        Files.createSymbolicLink(link, backup.getFileName()), folder.resolve(LATEST));
    prune(groupOf(backup), keep, warnings);
  }

  /** Lets the next backup fit a volume with room for {@code keep}. The latest always stays. */
  void makeRoom(Digest group, int keep) throws IOException {
    // The warnings follow with the new backup.
    prune(group, Math.max(1, keep - 1), warning -> {});
  }

  private void prune(Digest group, int keep, Consumer<String> warnings) throws IOException {
    Path latest = folder.resolve(LATEST);
    if (!Files.exists(latest)) {
      return;
    }
    List<Path> others = new ArrayList<>();
    for (Path each : named(NAMES)) {
      if (!Files.isSameFile(each, latest) && Backup.isIn(each)) {
        reasonToSpare(each, group)
            .ifPresentOrElse(
                reason -> warnings.accept("--keep leaves " + each + " alone, because " + reason),
                () -> others.add(each));
      }
    }
    for (Path old : others.subList(0, Math.max(0, others.size() + 1 - keep))) {
      Files.move(old, old.resolveSibling(old.getFileName() + "." + DISCARDED));
    }
    for (Path old : named(NAMES + "\\." + DISCARDED)) {
      FolderTrees.delete(old);
    }
  }

  private static Optional<String> reasonToSpare(Path backup, Digest group) {
    try {
      return groupOf(backup).equals(group)
          ? BackupFolder.foreignEntry(backup).map(entry -> entry + " is no part of a backup")
          : Optional.of("it is a backup of another group");
    } catch (IOException e) {
      return Optional.of("it cannot be read: " + e.getMessage());
    }
  }

  /** The same in all generations, so the backups from before a restore expire too. */
  private static Digest groupOf(Path backup) throws IOException {
    return ClusterDirectory.open(backup).cluster().clusterDigest();
  }

  private List<Path> named(String pattern) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(each -> each.getFileName().toString().matches(pattern))
          .sorted()
          .toList();
    }
  }
}
