package dev.lockstep.sql.server.commit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies what is read to a temporary file. Reading goes on if that cannot be written. */
@NullMarked
final class CopyingInput extends InputStream {
  private final InputStream source;
  private final Path file;
  private final OutputStream copy;
  private @Nullable IOException failure;

  CopyingInput(InputStream source, Path file) throws IOException {
    this.source = source;
    this.file = file;
    copy = Files.newOutputStream(file);
  }

  @Override
  public int read() throws IOException {
    byte[] one = readNBytes(1);
    return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = source.read(into, offset, length);
    if (count > 0 && failure == null) {
      try {
        copy.write(into, offset, count);
      } catch (IOException e) {
        failure = e;
        close();
      }
    }
    return count;
  }

  /** Reads the rest, and returns the file if it is whole. */
  Path finish() throws IOException {
    transferTo(OutputStream.nullOutputStream());
    if (failure != null) {
      throw failure;
    }
    return file;
  }

  /** Removes the file, unless it was moved. The source stays open. */
  @Override
  public void close() throws IOException {
    copy.close();
    Files.deleteIfExists(file);
  }
}
