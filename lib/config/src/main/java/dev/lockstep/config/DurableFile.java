package dev.lockstep.config;

import dev.lockstep.crypto.DurableMove;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Writes small files so that a crash leaves either the old content or the new one. */
@NullMarked
public final class DurableFile {
  private DurableFile() {}

  /** Creates or replaces the file, with UTF-8 text. */
  public static void write(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates or replaces the file. Of several processes that do so at once, one wins. */
  public static void write(Path file, byte[] content) throws IOException {
    String own = Long.toHexString(ThreadLocalRandom.current().nextLong());
    Path temporary = file.resolveSibling(file.getFileName() + "-" + own + ".tmp");
    try {
      Files.write(temporary, content, StandardOpenOption.CREATE_NEW);
      DurableMove.replace(temporary, file);
    } catch (FileSystemException e) {
      throw inTermsOf(file, e);
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    } finally {
      if (Files.isRegularFile(temporary)) {
        Files.delete(temporary);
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
