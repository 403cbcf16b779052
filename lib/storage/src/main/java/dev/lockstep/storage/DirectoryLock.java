package dev.lockstep.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Held while a directory is open, so that two processes never write to it. */
final class DirectoryLock implements Closeable {
  static final String NAME = "lock";

  private final FileChannel channel;

  private DirectoryLock(FileChannel channel) {
    this.channel = channel;
  }

  static DirectoryLock take(Path directory) throws IOException {
    // Elsewhere a directory cannot be synced, so a new file of the log could be lost.
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      throw new LogException(
          directory
              + " cannot hold a replica's log, because this system is not supported;"
              + " use Linux, or macOS or WSL 2 for development");
    }
    FileChannel channel =
        FileChannel.open(
            directory.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      lock = null;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
    if (lock == null) {
      channel.close();
      throw new LogException(
          directory + " is in use by another replica process; stop that one first");
    }
    return new DirectoryLock(channel);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
