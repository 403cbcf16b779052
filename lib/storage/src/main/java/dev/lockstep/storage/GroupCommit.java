package dev.lockstep.storage;

import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * {@link LogMode#DURABLE}: the log's thread writes and forces everything that was handed over while
 * it was busy, and nothing counts before it is forced.
 */
final class GroupCommit implements LogWriter {
  /** A decision need not be synced for its own sake (RULES 25), only before the log idles. */
  private static final long DECISION_FORCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final LogMonitor monitor;
  private final LogAppender appender;
  private final LogForce force;

  private final LongSupplier clock;
  private final Alarm alarm;

  /** When what is written must be forced at the latest, or 0 if nothing has to be. */
  private long forceAt;

  /** When the alarm rings next, or rang last. */
  private long ringsAt;

  GroupCommit(
      LogMonitor monitor, LogAppender appender, LogForce force, LongSupplier clock, Alarm alarm) {
    this.monitor = monitor;
    this.appender = appender;
    this.force = force;
    this.clock = clock;
    this.alarm = alarm;
    ringsAt = clock.getAsLong();
  }

  @Override
  public long flush(List<LogMonitor.Item> items) {
    long confirmed = monitor.enqueue(items);
    alarm.wakeIn(0);
    return confirmed;
  }

  @Override
  public void work() throws IOException {
    List<LogMonitor.Item> items = monitor.takeItems();
    boolean awaited = false;
    for (LogMonitor.Item item : items) {
      appender.append(item.record());
      awaited |= !(item.record() instanceof Record.Decided);
    }
    long now = clock.getAsLong();
    if (!items.isEmpty()) {
      appender.write();
      monitor.written(items.get(items.size() - 1).ticket(), appender.lastOrdinal());
      forceAt = forceAt == 0 ? now + DECISION_FORCE_NANOS : forceAt;
    }
    if (awaited || forceAt != 0 && now - forceAt >= 0) {
      force.force();
      forceAt = 0;
    } else if (forceAt != 0 && now - ringsAt >= 0) {
      ringsAt = forceAt;
      alarm.wakeIn(forceAt - now);
    }
  }
}
