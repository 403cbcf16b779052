package dev.lockstep.cli;

import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** A text file that appears under its name only when it is complete. */
@NullMarked
public final class PendingFile implements AutoCloseable {
  private final Path file;
  private final boolean force;
  private final Path temporary;
  private final Writer out;

  /**
   * Starts the file.
   *
   * @param force whether an existing file may be replaced
   */
  public PendingFile(Path file, boolean force) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder)) {
      throw new IOException("There is no folder " + folder);
    } else if (Files.isSymbolicLink(file) || (Files.exists(file) && !Files.isRegularFile(file))) {
      throw new IOException(file + " is not a regular file");
    } else if (Files.exists(file) && !force) {
      throw new IOException(file + " exists already; --force replaces it");
    }
    this.file = file;
    this.force = force;
    temporary = Files.createTempFile(folder, ".export-", ".tmp");
    temporary.toFile().deleteOnExit();
    out = Files.newBufferedWriter(temporary);
  }

  /** Writes UTF-8. */
  public Writer writer() {
    return out;
  }

  /** Syncs the file and gives it its name. */
  public void commit() throws IOException {
    out.close();
    try (FileChannel written = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      written.force(true);
    }
    if (force) {
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } else {
      Files.move(temporary, file);
    }
  }

  @Override
  public void close() throws IOException {
    try (out) {
      Files.deleteIfExists(temporary);
    }
  }
}
