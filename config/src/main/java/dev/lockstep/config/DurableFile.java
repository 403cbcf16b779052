package dev.lockstep.config;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** Writes small files so that a crash leaves either the old content or the new one. */
@NullMarked
public final class DurableFile {
  private DurableFile() {}

  /** Creates or replaces the file. */
  public static void write(Path file, String text) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      Files.writeString(
          temporary,
          text,
          StandardOpenOption.CREATE,
          StandardOpenOption.TRUNCATE_EXISTING,
          StandardOpenOption.SYNC);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      if (Files.isRegularFile(temporary)) {
        Files.delete(temporary);
      }
      throw inTermsOf(file, e);
    }
    // Only POSIX systems can open a directory to sync the new name.
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel folder = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
        folder.force(true);
      }
    }
  }

  /** Users do not know of the temporary file. */
  private static IOException inTermsOf(Path file, FileSystemException e) {
    IOException named =
        e instanceof NoSuchFileException
            ? new NoSuchFileException(String.valueOf(file.toAbsolutePath().getParent()))
            : e instanceof AccessDeniedException
                ? new AccessDeniedException(file.toString())
                : new FileSystemException(file.toString(), null, e.getReason());
    named.initCause(e);
    return named;
  }
}
