package dev.lockstep.sql.server.state;

import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SessionMessage.Notified;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The last notifications that were committed, and who waits for the next. Safe for any number of
 * threads.
 */
@NullMarked
public final class RecentNotifications {
  private static final int KEPT_MAX = 10_000;
  private static final int CHARACTERS_MAX = 4 << 20;
  private static final int ANSWERED_MAX = 100;

  private record Waiter(long after, Consumer<Notified> answer) {}

  private final NavigableMap<Long, Notification> kept = new TreeMap<>();
  private final Map<Object, Waiter> waiters = new HashMap<>();
  private long characters;
  private long count;

  /** Adds those that follow so many. A replay adds the same ones again. */
  public synchronized void add(long before, Collection<Notification> notifications) {
    if (before != count) {
      kept.clear();
      characters = 0;
    }
    count = before;
    for (Notification each : notifications) {
      kept.put(++count, each);
      characters += each.payload().length();
      while (kept.size() > KEPT_MAX || characters > CHARACTERS_MAX) {
        characters -= kept.pollFirstEntry().getValue().payload().length();
      }
    }
    waiters.values().removeIf(this::answers);
  }

  /**
   * Answers once, as soon as there is one after so many. It replaces the connection's earlier wish.
   */
  public synchronized void listen(Object connection, long after, Consumer<Notified> answer) {
    Waiter waiter = new Waiter(after, answer);
    waiters.remove(connection);
    if (!answers(waiter)) {
      waiters.put(connection, waiter);
    }
  }

  public synchronized void forget(Object connection) {
    waiters.remove(connection);
  }

  private boolean answers(Waiter waiter) {
    if (waiter.after >= count) {
      return false;
    }
    long after = Math.max(waiter.after, count - kept.size());
    waiter.answer.accept(
        new Notified(
            after, kept.tailMap(after, false).values().stream().limit(ANSWERED_MAX).toList()));
    return true;
  }
}
