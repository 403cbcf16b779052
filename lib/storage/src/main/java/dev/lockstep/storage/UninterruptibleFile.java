package dev.lockstep.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A file that its thread may use while it is interrupted. The platform closes a channel then, so
 * this opens another one. One thread at a time.
 */
@NullMarked
final class UninterruptibleFile implements DiskFile {
  private interface Use {
    long on(DiskFile file) throws IOException;
  }

  private final Path path;
  private final Set<StandardOpenOption> options;
  private DiskFile file;

  /** One that is writable is created if it is missing. */
  UninterruptibleFile(Path path, boolean isWritable) throws IOException {
    this.path = path;
    options =
        isWritable
            ? Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE)
            : Set.of(StandardOpenOption.READ);
    file = new Disk.ChannelFile(path, FileChannel.open(path, options));
  }

  private long use(Use use) throws IOException {
    try {
      return use.on(file);
    } catch (ClosedByInterruptException e) {
      Thread.interrupted();
      try {
        file = new Disk.ChannelFile(path, FileChannel.open(path, options));
        return use(use);
      } finally {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    use(open -> {
      open.write(source.duplicate(), position);
      return 0;
    });
    source.position(source.limit());
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    return (int) use(open -> open.read(target.position(start), position));
  }

  @Override
  public void force() throws IOException {
    use(open -> {
      open.force();
      return 0;
    });
  }

  @Override
  public long size() throws IOException {
    return use(DiskFile::size);
  }

  @Override
  public void truncate(long size) throws IOException {
    use(open -> {
      open.truncate(size);
      return 0;
    });
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
