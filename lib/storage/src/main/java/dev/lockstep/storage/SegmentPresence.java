package dev.lockstep.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Notices that a segment was deleted or replaced, after which writes to it still succeed. Comparing
 * the file's identity reads its times. Linux then updates the inode with the next write, which can
 * make the following sync a third slower. So it is compared only when the directory may have
 * changed.
 */
@NullMarked
final class SegmentPresence {
  /**
   * Longer than a tick of a file system's clock, within which a second change leaves the time as it
   * is.
   */
  private static final long FINE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private static final long COARSE_TICK_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** For a program that sets a directory's time back. */
  private static final long COMPARE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The segment is no longer the file that a start would read. */
  static final class Gone extends IOException {
    private Gone(String message) {
      super(message);
    }
  }

  private final Disk disk;
  private final Path directory;
  private final LongSupplier clock;
  private Instant changed = Instant.MIN;
  private long seenAt;
  private long comparedAt;

  SegmentPresence(Disk disk, Path directory, LongSupplier clock) {
    this.clock = clock;
    comparedAt = clock.getAsLong();
    this.disk = disk;
    this.directory = directory;
  }

  synchronized void check(Segment segment) throws Gone {
    try {
      Instant time = Files.getLastModifiedTime(directory).toInstant();
      long now = clock.getAsLong();
      if (!time.equals(changed)) {
        changed = time;
        seenAt = now;
      } else if (comparedAt - seenAt > (time.getNano() == 0 ? COARSE_TICK_NANOS : FINE_TICK_NANOS)
          && now - comparedAt < COMPARE_NANOS) {
        return;
      }
      Object there = disk.identity(segment.path());
      if (segment.identity() == null || segment.identity().equals(there)) {
        comparedAt = now;
        return;
      }
    } catch (IOException e) {
      throw new Gone(segment.path() + " has vanished while the replica was running");
    }
    throw new Gone(segment.path() + " was replaced while the replica was running");
  }
}
