package dev.lockstep.protocol.client;

import dev.lockstep.protocol.state.Line;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * What waits for a time, the earliest first; of the same moment what was made first. Nearly all
 * wait equally long, so they come in their order and stand in a line; only the others are sorted.
 * Calls that are not sent yet wait much longer than those that are, and have a line of their own.
 */
final class Wakeups {
  private static final Comparator<Pending> ORDER =
      (one, other) ->
          one.wakeAt != other.wakeAt
              ? Long.compare(one.wakeAt, other.wakeAt)
              : Long.compare(one.number, other.number);

  private final Line<Pending> queued = new Line<>();
  private final Line<Pending> sent = new Line<>();
  private final TreeSet<Pending> sorted = new TreeSet<>(ORDER);

  /** It waits for this time from now on; for none if that is {@link Long#MAX_VALUE}. */
  void set(Pending pending, long wakeAt) {
    if (pending.wakeAt != Long.MAX_VALUE
        && !sent.remove(pending.wakePlace)
        && !queued.remove(pending.wakePlace)) {
      sorted.remove(pending);
    }
    pending.wakeAt = wakeAt;
    if (wakeAt == Long.MAX_VALUE) {
      return;
    }
    Line<Pending> inOrder = pending.request == null ? queued : sent;
    // The later ones give way, or one that waits long would keep all others out of the line.
    for (Pending last = inOrder.lastOrNull();
        last != null && ORDER.compare(last, pending) > 0;
        last = inOrder.lastOrNull()) {
      inOrder.remove(last.wakePlace);
      sorted.add(last);
    }
    inOrder.add(pending.wakePlace);
  }

  /** The earliest, or null. */
  Pending firstOrNull() {
    return earlierOrNull(
        earlierOrNull(sent.firstOrNull(), queued.firstOrNull()),
        sorted.isEmpty() ? null : sorted.first());
  }

  private static Pending earlierOrNull(Pending one, Pending other) {
    return other == null || (one != null && ORDER.compare(one, other) < 0) ? one : other;
  }
}
