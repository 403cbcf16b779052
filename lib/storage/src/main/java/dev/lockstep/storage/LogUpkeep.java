package dev.lockstep.storage;

import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the files of an open log and keeps its summary, beside the threads that write it.
 * Thread-safe.
 */
@NullMarked
public final class LogUpkeep {
  private final Disk disk;
  private final Path directory;
  private final LogConfig config;
  private final NavigableMap<Long, Segment> segments;
  private final LogAppender appender;
  private final LogForce force;
  private final LogTruncation truncation;

  private LogSummary stored = LogSummary.NONE;

  /** It waits for its records to be synced. */
  private LogSummary next = LogSummary.NONE;

  private boolean isClosed;

  LogUpkeep(
      Disk disk,
      Path directory,
      LogConfig config,
      NavigableMap<Long, Segment> segments,
      LogAppender appender,
      LogForce force,
      LogTruncation truncation) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.segments = segments;
    this.appender = appender;
    this.force = force;
    this.truncation = truncation;
  }

  /** The promise, the incarnations and the certified views in the log. */
  public List<Record> standing() {
    return appender.summary().standing();
  }

  /** Stores the newest summary whose records are synced. */
  public synchronized void summarize() throws IOException {
    LogSummary latest = appender.summary();
    long synced = force.synced();
    LogSummary ready = latest.ordinal() <= synced ? latest : next;
    if (!isClosed && ready.ordinal() <= synced) {
      if (ready.ordinal() > stored.ordinal()) {
        force.checkPresence();
        ready.write(disk, directory);
        stored = ready;
      }
      next = latest;
    }
  }

  /** Begins a new segment with the next record, so that later checkpoints free all present ones. */
  public void seal() {
    if (!segments.isEmpty()) {
      appender.seal(segments.lastKey());
    }
  }

  /**
   * Reads every file once. The header and the summary are written again from memory if they are
   * damaged.
   */
  public void check(Scrub scrub) throws IOException {
    checkSmallFiles(scrub);
    for (Segment segment : List.copyOf(segments.values())) {
      BooleanSupplier isKept = () -> segments.containsKey(segment.number());
      if (!isWhole(segment, scrub, isKept) && isKept.getAsBoolean()) {
        scrub.onDamage(segment.path(), isKept);
      }
    }
  }

  private synchronized void checkSmallFiles(Scrub scrub) throws IOException {
    if (isClosed) {
      return;
    }
    force.checkPresence(); // or the directory is another log's by now
    if (truncation.mendHeader()) {
      scrub.onDamage(directory.resolve(LogHeader.NAME), () -> false);
    }
    if (LogSummary.read(disk, directory, config.limits()).ordinal() < stored.ordinal()) {
      stored.write(disk, directory);
      scrub.onDamage(directory.resolve(LogSummary.NAME), () -> false);
    }
  }

  private boolean isWhole(Segment segment, Scrub scrub, BooleanSupplier isKept) throws IOException {
    long last = segment.lastOrdinal();
    // By its name, because the open file outlives a deletion.
    try (DiskFile file = new LenientFile(disk.openReadOnly(segment.path()))) {
      if (!segment.header().equals(SegmentHeader.read(file))) {
        return false;
      }
      SegmentCursor cursor = new SegmentCursor(file, segment.header().nonce(), SegmentHeader.BYTES);
      for (long ordinal = segment.header().firstOrdinal();
          ordinal <= last && isKept.getAsBoolean();
          ordinal++) {
        if (!cursor.next() || cursor.frame().ordinal() != ordinal) {
          return false;
        }
        scrub.pause(Frame.OVERHEAD_BYTES + cursor.frame().length());
      }
    } catch (NoSuchFileException | AccessDeniedException e) {
      return false;
    }
    disk.evict(segment.path()); // so that the next check reads the device
    return true;
  }

  /** Nothing is written from now on. */
  synchronized void close() {
    isClosed = true;
  }
}
