package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.DurableMove;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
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
    } else if (!Files.exists(folder)) {
      ClusterDirectory.createPrivate(folder);
    }
    // No later run has the same name, so none would clear what a killed one has left.
    for (Path left : named(NAMES + Pattern.quote(BackupFolder.SCRATCH))) {
      new BackupFolder(Path.of(left.toString().replaceFirst("\\.[^.]*$", ""))).close();
    }
    return folder.resolve(NAME.format(now));
  }

  /** Makes a finished backup the latest, and deletes the oldest others beyond this number. */
  void add(Path backup, int keep) throws IOException {
    Path link = folder.resolve(LATEST + ".new");
    Files.deleteIfExists(link);
    DurableMove.replace(
        Files.createSymbolicLink(link, backup.getFileName()), folder.resolve(LATEST));
    List<Path> others =
        named(NAMES).stream().filter(each -> !each.equals(backup) && Backup.isIn(each)).toList();
    for (Path old : others.subList(0, Math.max(0, others.size() + 1 - keep))) {
      Files.move(old, old.resolveSibling(old.getFileName() + "." + DISCARDED));
    }
    for (Path old : named(NAMES + "\\." + DISCARDED)) {
      FolderTrees.delete(old);
    }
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
