package dev.lockstep.cli;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Writes a file, and names it when the disk fails. The JDK gives only the system's words. */
@NullMarked
final class NamedOutput extends FilterOutputStream {
  private final Path name;

  /** Failures give {@code name}, by which the user knows the file. */
  NamedOutput(Path file, Path name) throws IOException {
    super(Files.newOutputStream(file));
    this.name = name;
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      throw new IOException(name + ": " + e.getMessage(), e);
    }
  }
}
