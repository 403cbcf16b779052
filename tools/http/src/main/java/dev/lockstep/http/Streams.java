package dev.lockstep.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Counts the open event streams, of each caller and of all. For the event loop only. */
@NullMarked
final class Streams {
  private static final long UNREAD_BYTES_MAX = 1 << 20;

  private final Map<String, Integer> byCaller = new HashMap<>();
  private final int mostOfOne;
  private final int mostOfAll;
  private final long unreadOfAll;
  private int open;
  private volatile long unreadBytes = UNREAD_BYTES_MAX;

  /** Half of the connections stay free for calls. */
  Streams(Bounds bounds) {
    mostOfOne = bounds.streams();
    mostOfAll = Math.max(mostOfOne, bounds.connections() / 2);
    unreadOfAll = Math.max(mostOfOne * UNREAD_BYTES_MAX, 4 * bounds.bufferedBytes());
  }

  /** Why this caller can have no further stream. */
  Optional<Problem> refusal(String caller) {
    if (byCaller.getOrDefault(caller, 0) >= mostOfOne) {
      return Optional.of(
          Problem.busy("This caller has " + mostOfOne + " event streams, which is the limit."));
    }
    return open < mostOfAll
        ? Optional.empty()
        : Optional.of(Problem.busy(open + " event streams are open, which is the limit."));
  }

  /** Returns what to run at the stream's end. */
  Runnable add(String caller) {
    count(caller, 1);
    return () -> count(caller, -1);
  }

  private void count(String caller, int change) {
    byCaller.merge(caller, change, Integer::sum);
    byCaller.remove(caller, 0);
    open += change;
    unreadBytes = Math.min(UNREAD_BYTES_MAX, unreadOfAll / Math.max(1, open));
  }

  /** How much one stream may leave unread. For any thread. */
  long unreadBytes() {
    return unreadBytes;
  }
}
