package dev.lockstep.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/** All that storage does to the file system; the seam at which tests inject failures. */
interface Disk {
  /** The property by which a test of real processes wants them to lose what was not synced. */
  String LOSES_UNSYNCED = "lockstep.lose-unsynced";

  Disk SYSTEM = Boolean.getBoolean(LOSES_UNSYNCED) ? new UnsyncedInMemoryDisk() : new Disk() {};

  /** A new file for writing and reading; one that is there is emptied. */
  default DiskFile create(Path path) throws IOException {
    return new ChannelFile(
        path,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE,
        StandardOpenOption.READ);
  }

  /** A file that is there, for writing and reading. */
  default DiskFile open(Path path) throws IOException {
    return new ChannelFile(path, StandardOpenOption.WRITE, StandardOpenOption.READ);
  }

  /** A file that is there, for reading. */
  default DiskFile openReadOnly(Path path) throws IOException {
    return new ChannelFile(path, StandardOpenOption.READ);
  }

  /** Renames in one step, over a file that is there. */
  default void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Gives a name this content in one step. The content is synced, and the name is not. */
  default void replace(Path path, byte[] content) throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + LogRecovery.TEMPORARY);
    try (DiskFile file = create(temporary)) {
      file.write(ByteBuffer.wrap(content), 0);
      file.force();
    }
    rename(temporary, path);
  }

  default void delete(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  default boolean exists(Path path) {
    return Files.exists(path);
  }

  /** Advises that the file will not be read soon. */
  default void evict(Path path) {
    PageCache.evict(path);
  }

  /** Creates a directory unless it is there. */
  default void createDirectory(Path directory) throws IOException {
    Files.createDirectories(directory);
  }

  /** The free space of the file system that holds a directory. */
  default long usableBytes(Path directory) throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  /** Names of the files in a directory, sorted. */
  default List<String> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  /** Returns when created, renamed and deleted names in the directory are on the disk itself. */
  default void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Names the file behind a path, so that a replaced or vanished one is noticed. */
  default Object identity(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /** A file of the operating system. */
  final class ChannelFile implements DiskFile {
    private final Path path;
    private final FileChannel channel;

    ChannelFile(Path path, OpenOption... options) throws IOException {
      this(path, FileChannel.open(path, options));
    }

    ChannelFile(Path path, FileChannel channel) {
      this.path = path;
      this.channel = channel;
    }

    /**
     * Adds the path to a failure that has only the system's words, as in "No space left on device".
     * Subclasses stay as they are, because callers tell a closed channel by its class.
     */
    private IOException named(IOException failure) {
      return failure.getClass() == IOException.class
          ? new IOException(path + ": " + failure.getMessage(), failure)
          : failure;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      try {
        long at = position;
        while (source.hasRemaining()) {
          at += channel.write(source, at);
        }
      } catch (IOException e) {
        throw named(e);
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      try {
        int total = 0;
        while (target.hasRemaining()) {
          int count = channel.read(target, position + total);
          if (count < 0) {
            break;
          }
          total += count;
        }
        return total;
      } catch (IOException e) {
        throw named(e);
      }
    }

    @Override
    public void force() throws IOException {
      try {
        // fdatasync: it also writes the length when that changed, but not the times.
        channel.force(false);
      } catch (IOException e) {
        throw named(e);
      }
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      try {
        channel.truncate(size);
      } catch (IOException e) {
        throw named(e);
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
