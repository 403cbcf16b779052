package dev.lockstep.typed;

import dev.lockstep.api.SortedStore;
import dev.lockstep.api.TimedService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** All timers of a service, by time. A timer is named by the key of its entry in the store. */
@NullMarked
final class TimerQueue {
  private static final byte[] PREFIX = StoreLayout.QUEUE.prefix("");
  private static final long UNKNOWN = -1;

  private final SortedStore store;

  /** A cache. */
  private long next = UNKNOWN;

  TimerQueue(SortedStore store) {
    this.store = store;
  }

  void dropCache() {
    next = UNKNOWN;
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
    cancel(timer);
    store.put(timer, StoreLayout.bytes(micros));
    store.put(queued(micros, timer), new byte[0]);
    next = Math.min(next, micros);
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

  private static byte[] queued(long micros, byte[] timer) {
    return ByteBuffer.allocate(PREFIX.length + Long.BYTES + timer.length)
        .put(PREFIX)
        .putLong(micros)
        .put(timer)
        .array();
  }
}
