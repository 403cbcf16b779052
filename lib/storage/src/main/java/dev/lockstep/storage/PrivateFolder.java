package dev.lockstep.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps what clients wrote from other users of the machine, also where the folder above does not.
 */
@NullMarked
public final class PrivateFolder {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private PrivateFolder() {}

  /** Creates the folder if it is missing, and closes it to everybody but its owner. */
  public static Path ensure(Path folder) throws IOException {
    boolean isNew = !Files.isDirectory(folder);
    Files.createDirectories(folder);
    if (!folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return folder;
    }
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(folder);
    if (!OWNER_ONLY.containsAll(before)) {
      try {
        Files.setPosixFilePermissions(
            folder, before.stream().filter(OWNER_ONLY::contains).collect(Collectors.toSet()));
      } catch (FileSystemException ofAnotherOwner) {
        // A mounted volume may belong to root, and admit this user by its group.
        if (before.contains(PosixFilePermission.OTHERS_EXECUTE)) {
          throw new IOException(
              folder
                  + " is open to all users of this machine, and cannot be closed ("
                  + ofAnotherOwner.getReason()
                  + "); run 'chmod o-rwx' on it, or use a folder inside it",
              ofAnotherOwner);
        }
      }
    }
    if (isNew) {
      // Otherwise a power failure could take the folder, with the votes that follow.
      Disk.SYSTEM.syncDirectory(folder.toAbsolutePath().getParent());
    }
    return folder;
  }
}
