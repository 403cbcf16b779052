package dev.lockstep.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/** Forces a log to the disk, and looks whether its files are still there. On the log's thread. */
final class LogForce {
  private final Disk disk;
  private final Path directory;
  private final ConcurrentSkipListMap<Long, Segment> segments;
  private final LogMonitor monitor;
  private final LongUnaryOperator confirm;
  private final LogListener listener;

  private final SegmentPresence presence;
  private final LongSupplier clock;

  /** Highest ordinal that is on the disk itself; read by any thread. */
  private volatile long synced;

  /** The ticket up to which the last force went, until that is confirmed; then -1. */
  private long forced = -1;

  /**
   * @param confirm what is confirmed by what was forced up to a ticket, 0 if no more than before
   * @param synced ordinal of the last record that was found
   */
  LogForce(
      Disk disk,
      Path directory,
      ConcurrentSkipListMap<Long, Segment> segments,
      LogMonitor monitor,
      LongUnaryOperator confirm,
      LogListener listener,
      LongSupplier clock,
      long synced) {
    this.clock = clock;
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
    this.monitor = monitor;
    this.confirm = confirm;
    this.listener = listener;
    this.synced = synced;
    presence = new SegmentPresence(disk, directory, clock);
  }

  long synced() {
    return synced;
  }

  /** Forces what was written until now. */
  void force() throws IOException {
    LogMonitor.Written written = monitor.takeWritten();
    long began = clock.getAsLong();
    for (Segment segment : written.segments()) {
      segment.file().force();
    }
    checkPresence();
    if (written.names()) {
      disk.syncDirectory(directory);
    }
    listener.onSynced(clock.getAsLong() - began);
    synced = written.ordinal();
    forced = written.ticket();
  }

  /** Tells the listener what was forced. */
  void confirm() {
    long confirmed = forced < 0 ? 0 : confirm.applyAsLong(forced);
    forced = -1;
    if (confirmed > 0) {
      listener.onDurable(confirmed);
    }
  }

  /** A write to a file that was deleted succeeds: the names must be looked at. Any thread. */
  void checkPresence() throws IOException {
    Map.Entry<Long, Segment> newest = segments.lastEntry();
    if (newest != null) {
      presence.check(newest.getValue());
    }
  }
}
