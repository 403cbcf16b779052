package dev.lockstep.cli;

import dev.lockstep.crypto.DurableMove;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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
    out =
        new BufferedWriter(
            new OutputStreamWriter(
                new NamedOutput(temporary, file), StandardCharsets.UTF_8.newEncoder()));
  }

  /** Writes UTF-8. */
  public Writer writer() {
    return out;
  }

  /** Syncs the file and gives it its name. */
  public void commit() throws IOException {
    out.close();
    if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(file.toString());
    }
    DurableMove.replace(temporary, file);
  }

  @Override
  public void close() throws IOException {
    try (out) {
      Files.deleteIfExists(temporary);
    }
  }
}
