package dev.lockstep.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/** Drops old segments of a log, and keeps its header. On the log's thread, then on its closer's. */
final class LogTruncation {
  private final Disk disk;
  private final Path directory;
  private final ConcurrentSkipListMap<Long, Segment> segments;
  private final DecisionIndex index;
  private final LogMonitor monitor;
  private final LogAppender appender;
  private final LogForce force;
  private final SegmentCloser closer;
  private volatile LogHeader header;

  LogTruncation(
      Disk disk,
      Path directory,
      ConcurrentSkipListMap<Long, Segment> segments,
      DecisionIndex index,
      LogMonitor monitor,
      LogAppender appender,
      LogForce force,
      SegmentCloser closer,
      LogHeader header) {
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
    this.index = index;
    this.monitor = monitor;
    this.appender = appender;
    this.force = force;
    this.closer = closer;
    this.header = header;
  }

  /** Returns whether one was wanted. */
  boolean runIfWanted() throws IOException {
    LogMonitor.Truncation wanted = monitor.takeTruncation();
    if (wanted == null) {
      return false;
    }
    try {
      truncate(wanted.below());
      wanted.done().complete(null);
      return true;
    } catch (IOException e) {
      wanted.done().completeExceptionally(e);
      throw e;
    }
  }

  private void truncate(long below) throws IOException {
    List<Segment> dropped = new ArrayList<>();
    for (Segment segment : segments.values()) {
      if (segment.highestInstance() >= below || segment.number() == segments.lastKey()) {
        break;
      }
      dropped.add(segment);
    }
    if (dropped.isEmpty()) {
      return;
    }
    // The next segment repeats the promise and the like: it must be on the disk before they go.
    force.force();
    long synced = force.synced();
    long first = dropped.get(dropped.size() - 1).number() + 1;
    storeFirstSegment(first, synced);
    index.dropSegmentsBefore(first);
    for (Segment segment : dropped) {
      segments.remove(segment.number());
      try {
        // The file is still open, so this only removes its name, which is fast.
        disk.delete(segment.path());
      } finally {
        closer.release(segment);
      }
    }
    disk.syncDirectory(directory);
  }

  private synchronized void storeFirstSegment(long first, long synced) throws IOException {
    long muted = appender.lastMuted();
    boolean recovered = muted >= header.lostAt() && muted <= synced;
    store(header.withFirstSegment(first, synced, recovered ? 0 : header.lostAt()));
  }

  /** The votes before this record count as lost. Any thread. */
  synchronized void markLost(long ordinal) throws IOException {
    store(header.withFirstSegment(header.firstSegment(), header.synced(), ordinal));
  }

  /** Sets the mark of a clean shutdown. When the log's thread has ended. */
  void markClean() throws IOException {
    store(header.withState(LogHeader.State.CLEAN, force.synced()));
  }

  /** Makes the next start take a log that ends before this record for a damaged one. Any thread. */
  synchronized void markConfirmed(long ordinal) throws IOException {
    LogHeader there = LogHeader.read(disk, directory);
    if (there != null && there.configuration().equals(header.configuration())) {
      there
          .withState(LogHeader.State.OPEN, Math.max(ordinal, there.synced()))
          .write(disk, directory);
    }
  }

  /** Writes the header again if it cannot be read, and returns whether it did. Any thread. */
  synchronized boolean mendHeader() throws IOException {
    boolean isDamaged = LogHeader.read(disk, directory) == null;
    if (isDamaged) {
      store(header);
    }
    return isDamaged;
  }

  private synchronized void store(LogHeader next) throws IOException {
    header = next;
    next.write(disk, directory);
  }
}
