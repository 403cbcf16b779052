package dev.lockstep.crypto;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** Gives a finished file its name, so that a crash leaves the old content or the new one. */
@NullMarked
public final class DurableMove {
  private DurableMove() {}

  /** Renames a file or a folder of durable files. The new name is durable when this returns. */
  public static void replace(Path finished, Path target) throws IOException {
    replaceOneOfMany(finished, target);
    syncFolder(target.toAbsolutePath().resolveSibling("."));
  }

  /** As {@link #replace}, but the name is durable only after {@link #syncFolder}. */
  public static void replaceOneOfMany(Path finished, Path target) throws IOException {
    if (Files.isDirectory(finished)) {
      syncFolder(finished);
    } else {
      // Windows syncs only files that are open for writing.
      StandardOpenOption mode =
          Files.isWritable(finished) ? StandardOpenOption.WRITE : StandardOpenOption.READ;
      try (FileChannel content = FileChannel.open(finished, mode)) {
        content.force(true);
      }
    }
    Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Makes the names in a folder durable. Only POSIX systems can open a folder for that. */
  public static void syncFolder(Path folder) throws IOException {
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel names = FileChannel.open(folder)) {
        names.force(true);
      }
    }
  }
}
