package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lets one writer at a time work on a mirror. The lock ends with its process. */
@NullMarked
final class MirrorLock implements AutoCloseable {
  static final String FILE = ".lock";

  private static final long POLL_MILLIS = 50;

  /** A second channel of this process would release the first one's lock when it is closed. */
  private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final FileChannel channel;

  private MirrorLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** Waits for the lock, and throws {@link UncheckedIOException} if another writer keeps it. */
  static MirrorLock acquire(Path folder, Duration patience) throws IOException {
    Path file = folder.toRealPath().resolve(FILE);
    long deadline = System.nanoTime() + patience.toNanos();
    MirrorLock lock = tryOnce(file);
    while (lock == null) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(
            new IOException("another command is writing to the mirror " + folder));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
      lock = tryOnce(file);
    }
    return lock;
  }

  private static @Nullable MirrorLock tryOnce(Path file) throws IOException {
    if (!HELD_HERE.add(file)) {
      return null;
    }
    FileChannel channel = null;
    FileLock lock = null;
    try {
      channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      lock = channel.tryLock();
      return lock == null ? null : new MirrorLock(file, channel);
    } finally {
      if (lock == null) {
        release(file, channel);
      }
    }
  }

  private static void release(Path file, @Nullable FileChannel channel) throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      HELD_HERE.remove(file);
    }
  }

  @Override
  public void close() throws IOException {
    release(file, channel);
  }
}
