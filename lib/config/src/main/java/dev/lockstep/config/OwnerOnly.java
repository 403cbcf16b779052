package dev.lockstep.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps folders and files with data from the machine's other users. One that admits only its owner
 * and its Unix group is left as it is, because an operator has chosen that.
 */
@NullMarked
public final class OwnerOnly {
  private OwnerOnly() {}

  /** Creates the folder for its owner, or closes an existing one that everybody may enter. */
  public static Path folder(Path folder) throws IOException {
    return Files.exists(folder)
        ? close(folder, PosixFilePermission.OTHERS_EXECUTE, "rwx------")
        : Folders.createPrivate(folder);
  }

  /** Creates an empty file for its owner, or closes an existing one that everybody may read. */
  public static Path file(Path file) throws IOException {
    if (!Files.exists(file)) {
      // Only a temporary file is private from its creation on, on every file system.
      Path empty = Files.createTempFile(file.toAbsolutePath().resolveSibling(""), ".new-", ".tmp");
      Files.move(empty, file);
    }
    return close(file, PosixFilePermission.OTHERS_READ, "rw-------");
  }

  private static Path close(Path path, PosixFilePermission open, String closed) throws IOException {
    if (Files.getFileAttributeView(path, PosixFileAttributeView.class) != null) {
      Set<PosixFilePermission> present = Files.getPosixFilePermissions(path);
      if (present.contains(open)) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(closed));
      }
    }
    return path;
  }
}
