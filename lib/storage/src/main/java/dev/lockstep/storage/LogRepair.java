package dev.lockstep.storage;

import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces a damaged log by a new one, with what is left of it and the missing decisions (RULES
 * 50). The new log is written in a folder of its own and then moved, so a crash leaves the old one
 * or the new one.
 */
@NullMarked
final class LogRepair {
  private static final String FOLDER = "log-repair";

  /** With an instance, the name of an empty file: the log has no votes up to that instance. */
  private static final String MARK = "log-repaired-";

  /** A start has found damage, and changed nothing. */
  static final class Needed extends IOException {
    private final transient LogHeader header;

    Needed(LogHeader header, String damage) {
      super(damage);
      this.header = header;
    }
  }

  private final Disk disk;
  private final Path directory;
  private final Path work;
  private final LogConfig config;

  LogRepair(Disk disk, Path directory, LogConfig config) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    work = directory.resolve(FOLDER);
  }

  /** Returns whether the votes are lost. */
  boolean run(Needed damage, DecisionSource source) throws IOException {
    try (DamagedLog old = new DamagedLog(disk, directory, config, damage.header)) {
      source.onDamage(directory + ": " + damage.getMessage(), old);
      disk.createDirectory(work);
      disk.syncDirectory(directory);
      LogSummary written = write(old, source);
      written.write(disk, work);
      disk.replace(work.resolve(MARK + old.settled()), new byte[0]);
      disk.syncDirectory(work);
      long lostAt = old.hasLostVotes() ? written.ordinal() + 1 : 0;
      damage
          .header
          .withFirstSegment(old.lastSegment() + 1, written.ordinal(), lostAt)
          .write(disk, work);
      return old.hasLostVotes();
    } finally {
      finish();
    }
  }

  private LogSummary write(DamagedLog old, DecisionSource source) throws IOException {
    NewSegments segments = new NewSegments();
    try {
      LogAppender appender =
          new LogAppender(
              disk,
              work,
              config.withMode(LogMode.MEMORY),
              new DecisionIndex(),
              segments,
              new StandingRecords(),
              new OpenVotes(),
              null,
              0,
              old.lastSegment(),
              0);
      for (Record record : old.standing()) {
        appender.append(record);
      }
      copyDecisions(old, source, appender);
      old.copyVotesTo(appender);
      appender.write();
      for (Segment segment : segments.all) {
        segment.file().force();
      }
      return appender.summary();
    } finally {
      for (Segment segment : segments.all) {
        segment.release();
      }
    }
  }

  /** Whether the part of a checkpoint is whole that no peer is likely to have. */
  private static boolean isUsable(CheckpointStore store, long instance) throws IOException {
    try (CheckpointReader checkpoint = store.open(instance)) {
      return checkpoint != null
          && (checkpoint.isShared() && checkpoint.manifest().totalBytes() > 0
              ? checkpoint.isWhole(0)
              : CheckpointStore.isWhole(checkpoint));
    }
  }

  /**
   * Fetches the missing ones from the older checkpoint on. It insists only on those that the start
   * needs.
   */
  private void copyDecisions(DamagedLog old, DecisionSource source, LogAppender appender)
      throws IOException {
    CheckpointStore store = new CheckpointStore(disk, directory, config.cluster());
    List<Long> checkpoints = store.instances();
    long newest = checkpoints.isEmpty() ? 0 : checkpoints.get(0);
    long older = checkpoints.size() < 2 ? 0 : checkpoints.get(1);
    long start = newest == 0 || isUsable(store, newest) ? newest : older;
    long recent = Math.max(0, newest - config.limits().window());
    long fetchesFrom = Math.min(recent, older) + 1;
    long next = Math.min(fetchesFrom, old.nextDecision(0));
    while (next <= old.lastDecision()) {
      Record.Decided own = old.decision(next);
      List<Record.Decided> found = own == null ? List.of() : List.of(own);
      if (own == null && next >= fetchesFrom) {
        boolean isNeeded = next > start && next <= old.settled() && !old.hasLostVotes();
        found = source.fetch(next, old.nextDecision(next) - 1, isNeeded);
        if (found.isEmpty()) {
          fetchesFrom = next <= recent ? recent + 1 : next <= newest ? newest + 1 : Long.MAX_VALUE;
        }
      }
      for (Record.Decided decided : found) {
        appender.append(decided);
      }
      next = found.isEmpty() ? Math.min(fetchesFrom, old.nextDecision(next)) : next + found.size();
    }
  }

  /**
   * Puts a complete new log in place, or deletes an incomplete one. A start deletes the old
   * segments.
   */
  void finish() throws IOException {
    if (!disk.exists(work)) {
      return;
    }
    boolean isComplete = disk.exists(work.resolve(LogHeader.NAME));
    for (String name : disk.list(work)) {
      if (!isComplete) {
        disk.delete(work.resolve(name));
      } else if (!name.equals(LogHeader.NAME)) {
        disk.rename(work.resolve(name), directory.resolve(name));
      }
    }
    if (isComplete) {
      disk.syncDirectory(directory);
      disk.rename(work.resolve(LogHeader.NAME), directory.resolve(LogHeader.NAME));
    }
    disk.delete(work);
    disk.syncDirectory(directory);
  }

  /** The highest instance whose votes a repair has dropped, or 0. */
  long droppedVotes() throws IOException {
    return marks(disk, directory).stream()
        .mapToLong(name -> Long.parseLong(name.substring(MARK.length())))
        .max()
        .orElse(0);
  }

  void forgetDroppedVotes() throws IOException {
    for (String name : marks(disk, directory)) {
      disk.delete(directory.resolve(name));
    }
  }

  static List<String> marks(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.matches(MARK + "[0-9]{1,18}"))
        .toList();
  }

  private final class NewSegments implements LogAppender.Host {
    private final List<Segment> all = new ArrayList<>();

    @Override
    public long synced() {
      return 0;
    }

    @Override
    public long nonce() {
      return config.environment().randomLong();
    }

    @Override
    public void onBegun(Segment segment) {
      all.add(segment);
    }

    @Override
    public void onWritten(Segment segment) {
      // All are forced at the end.
    }
  }
}
