package dev.lockstep.typed;

import dev.lockstep.api.SortedStore;
import dev.lockstep.api.TimedService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * All timers of a service, by time. A timer is named by the key of its entry in the store.
 *
 * <pre>
 * entry   i64 time of the next run; if it repeats, also i64 time of the first run and i64 period
 * </pre>
 */
@NullMarked
final class TimerQueue {
  private static final byte[] PREFIX = StoreLayout.QUEUE.prefix("");
  private static final byte[] BACKLOG = StoreLayout.BACKLOG.prefix("");
  private static final long UNKNOWN = -1;
  private static final long NO_BACKLOG = 0;
  private static final int PER_SCAN = 1024;

  /** The runs of a repeating timer. */
  record Schedule(long firstMicros, long periodMicros) {
    /** The first run after this time, at or after which the first run of all was due. */
    long after(long micros) {
      long wait = periodMicros - Math.floorMod(micros - firstMicros, periodMicros);
      return micros + Math.min(wait, TimedService.NEVER - 1 - micros);
    }

    Schedule earlierBy(long micros) {
      return new Schedule(firstMicros - micros, periodMicros);
    }
  }

  private final SortedStore store;

  /** A cache. */
  private long next = UNKNOWN;

  /** A cache of {@link StoreLayout#BACKLOG}. */
  private long backlog = UNKNOWN;

  TimerQueue(SortedStore store) {
    this.store = store;
  }

  void dropCache() {
    next = UNKNOWN;
    backlog = UNKNOWN;
  }

  /** Whether timers were still due when the last batch had fired its portion. */
  boolean hasBacklog() {
    if (backlog == UNKNOWN) {
      byte[] stored = store.get(BACKLOG);
      backlog = stored == null ? NO_BACKLOG : ByteBuffer.wrap(stored).getLong();
    }
    return backlog != NO_BACKLOG;
  }

  /** Whether the timer is one of those. */
  boolean isOverdue(byte[] timer) {
    return hasBacklog() && timeOf(timer) <= backlog;
  }

  /** The batch of this time has fired its portion. */
  void endPortion(long micros) {
    if (nextMicros() <= micros) {
      store.put(BACKLOG, StoreLayout.bytes(micros));
      backlog = micros;
    } else if (hasBacklog()) {
      store.delete(BACKLOG);
      backlog = NO_BACKLOG;
    }
  }

  long nextMicros() {
    if (next == UNKNOWN) {
      byte[] first = StoreLayout.QUEUE.first(store, "");
      next = first == null ? TimedService.NEVER : ByteBuffer.wrap(first).getLong(PREFIX.length);
    }
    return next;
  }

  /** The timers that are due, in their order, up to a limit. */
  List<byte[]> due(long micros, int limit) {
    List<byte[]> due = new ArrayList<>();
    store.scan(
        PREFIX,
        queued(micros + 1, new byte[0]),
        (key, value) ->
            due.add(Arrays.copyOfRange(key, PREFIX.length + Long.BYTES, key.length))
                && due.size() < limit);
    return due;
  }

  long timeOf(byte[] timer) {
    byte[] stored = store.get(timer);
    return stored == null ? TimedService.NEVER : ByteBuffer.wrap(stored).getLong();
  }

  void set(byte[] timer, long micros) {
    put(timer, micros, null);
  }

  void repeat(byte[] timer, long micros, Schedule schedule) {
    put(timer, micros, schedule);
  }

  /** Moves a due timer to its next run, or removes it. Returns whether it repeats. */
  boolean advance(byte[] timer, long nowMicros) {
    Schedule schedule = scheduleOf(timer);
    if (schedule == null) {
      cancel(timer);
    } else {
      put(timer, schedule.after(nowMicros), schedule);
    }
    return schedule != null;
  }

  /** After {@link #advance}: runs the timer at this time, unless it is due earlier anyway. */
  void retryAt(byte[] timer, long micros) {
    put(timer, Math.min(micros, timeOf(timer)), scheduleOf(timer));
  }

  private @Nullable Schedule scheduleOf(byte[] timer) {
    byte[] stored = store.get(timer);
    if (stored == null || stored.length == Long.BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(stored).position(Long.BYTES);
    return new Schedule(in.getLong(), in.getLong());
  }

  private void put(byte[] timer, long micros, @Nullable Schedule schedule) {
    cancel(timer);
    store.put(
        timer,
        schedule == null
            ? StoreLayout.bytes(micros)
            : StoreLayout.bytes(micros, schedule.firstMicros, schedule.periodMicros));
    store.put(queued(micros, timer), new byte[0]);
    next = Math.min(next, micros);
  }

  /** Makes every timer earlier. They keep their order, so each portion begins behind the last. */
  void moveBack(long micros) {
    List<byte[]> portion = new ArrayList<>();
    byte[] from = PREFIX;
    do {
      portion.clear();
      store.scan(
          from,
          queued(TimedService.NEVER, new byte[0]),
          (key, value) -> portion.add(key.clone()) && portion.size() < PER_SCAN);
      for (byte[] key : portion) {
        byte[] timer = Arrays.copyOfRange(key, PREFIX.length + Long.BYTES, key.length);
        Schedule schedule = scheduleOf(timer);
        put(
            timer,
            Math.max(1, timeOf(timer) - micros),
            schedule == null ? null : schedule.earlierBy(micros));
        from = Arrays.copyOf(key, key.length + 1);
      }
    } while (portion.size() == PER_SCAN);
    if (hasBacklog()) {
      backlog = Math.max(1, backlog - micros);
      store.put(BACKLOG, StoreLayout.bytes(backlog));
    }
  }

  boolean cancel(byte[] timer) {
    long micros = timeOf(timer);
    if (micros == TimedService.NEVER) {
      return false;
    }
    store.delete(timer);
    store.delete(queued(micros, timer));
    next = micros == next ? UNKNOWN : next;
    return true;
  }

  /** Sorts as the timers fire. */
  static byte[] queued(long micros, byte[] timer) {
    return ByteBuffer.allocate(PREFIX.length + Long.BYTES + timer.length)
        .put(PREFIX)
        .putLong(micros)
        .put(timer)
        .array();
  }
}
