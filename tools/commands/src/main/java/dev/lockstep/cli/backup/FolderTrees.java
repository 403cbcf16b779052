package dev.lockstep.cli.backup;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Works on a folder with all that is in it. */
@NullMarked
public final class FolderTrees {
  private FolderTrees() {}

  /** Follows no links. */
  public static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** For a folder that this process has made. */
  static void give(Path folder, UserPrincipal owner) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.setOwner(file, owner);
      }
    }
  }

  /** The size of its files. One that vanishes meanwhile counts as empty. */
  public static long bytes(Path folder) {
    File[] entries = folder.toFile().listFiles();
    return entries == null
        ? folder.toFile().length()
        : Stream.of(entries)
            .map(File::toPath)
            .filter(each -> !Files.isSymbolicLink(each))
            .mapToLong(FolderTrees::bytes)
            .sum();
  }
}
