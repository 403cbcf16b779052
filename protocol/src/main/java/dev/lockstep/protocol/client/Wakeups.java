package dev.lockstep.protocol.client;

import dev.lockstep.protocol.state.Line;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * What waits for a time, the earliest first; of the same moment what was made first. Nearly all
 * wait equally long, so they come in their order and stand in a line; only the others are sorted.
 */
final class Wakeups {
  private static final Comparator<Pending> ORDER =
      (one, other) ->
          one.wakeAt != other.wakeAt
              ? Long.compare(one.wakeAt, other.wakeAt)
              : Long.compare(one.number, other.number);

  private final Line<Pending> inOrder = new Line<>();
  private final TreeSet<Pending> sorted = new TreeSet<>(ORDER);

  /** It waits for this time from now on; for none if that is {@link Long#MAX_VALUE}. */
  void set(Pending pending, long wakeAt) {
    if (pending.wakeAt != Long.MAX_VALUE && !inOrder.remove(pending.wakePlace)) {
      sorted.remove(pending);
    }
    pending.wakeAt = wakeAt;
    if (wakeAt == Long.MAX_VALUE) {
      return;
    }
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
    Pending first = inOrder.firstOrNull();
    return sorted.isEmpty() || (first != null && ORDER.compare(first, sorted.first()) < 0)
        ? first
        : sorted.first();
  }
}
