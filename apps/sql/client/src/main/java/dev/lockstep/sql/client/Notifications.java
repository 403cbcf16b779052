package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SessionMessage.Listen;
import dev.lockstep.sql.message.SessionMessage.Notified;
import dev.lockstep.sql.message.SqlCommand;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collects the group's notifications for the sessions of one client. Each counts once f+1 replicas
 * have sent it. Safe for any number of threads.
 */
@NullMarked
final class Notifications {
  private static final int QUEUED_MAX = 10_000;

  /** The channels of one session, and what it has not fetched yet. */
  static final class Inbox {
    /** Each with the number of notifications before the session listened to it. */
    private final Map<String, Long> channels = new HashMap<>();

    private final Deque<Notification> queue = new ArrayDeque<>();
    private boolean hasLost;
  }

  private final ReplicatedSqlClient client;
  private final Set<Inbox> inboxes = new HashSet<>();
  private final Map<Integer, Notified> heard = new HashMap<>();
  private long delivered;
  private int joining;

  Notifications(ReplicatedSqlClient client) {
    this.client = client;
  }

  /** The session gets what is committed from now on. */
  void listen(Inbox inbox, String channel, long deadline) throws SQLException {
    synchronized (this) {
      if (inbox.channels.containsKey(channel)) {
        return;
      }
      inbox.channels.put(channel, Long.MAX_VALUE);
      joining++;
    }
    long before = -1;
    try {
      before =
          client.committee().pin(client.group(), 0, SqlCommand.Pin.NOTHING, deadline).notified();
    } finally {
      joined(inbox, channel, before);
    }
  }

  private synchronized void joined(Inbox inbox, String channel, long before) {
    joining--;
    if (before < 0) {
      inbox.channels.remove(channel);
    } else {
      delivered = inboxes.isEmpty() ? before : Math.min(delivered, before);
      inbox.channels.put(channel, before);
      inboxes.add(inbox);
    }
    deliver();
    ask();
  }

  /** Null stands for all its channels. */
  synchronized void unlisten(Inbox inbox, @Nullable String channel) {
    inbox.channels.keySet().removeIf(each -> channel == null || each.equals(channel));
    if (inbox.channels.isEmpty()) {
      inboxes.remove(inbox);
    }
  }

  /** Waits for at most so long until there is one. */
  synchronized List<Notification> take(Inbox inbox, long millis) throws SQLException {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    try {
      while (inbox.queue.isEmpty() && !inbox.hasLost && until - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (inbox.hasLost) {
      throw SqlErrors.exception(
          "08006",
          "the session has missed notifications, because it fetched too few or lost its replicas; connect again");
    }
    List<Notification> taken = List.copyOf(inbox.queue);
    inbox.queue.clear();
    return taken;
  }

  /**
   * Asks the replicas for the next ones. It is repeated now and then, because a new connection
   * knows of no earlier wish.
   */
  synchronized void ask() {
    if (!inboxes.isEmpty()) {
      client.links().send(client.all(), new Listen(delivered));
    }
  }

  /** The network's thread. */
  synchronized void onNotified(int replica, Notified notified) {
    if (client.all().contains(replica)) {
      heard.put(replica, notified);
      if (deliver()) {
        ask();
      }
    }
  }

  /** Nothing is delivered while a session is about to listen, because it may be owed the next. */
  private boolean deliver() {
    long before = delivered;
    for (Notification next = nextOrNull(); joining == 0 && next != null; next = nextOrNull()) {
      delivered++;
      for (Inbox inbox : inboxes) {
        if (inbox.channels.getOrDefault(next.channel(), Long.MAX_VALUE) < delivered) {
          inbox.channels.put(next.channel(), delivered);
          inbox.hasLost |= inbox.queue.size() >= QUEUED_MAX || !inbox.queue.add(next);
        }
      }
    }
    if (heard.values().stream().filter(each -> each.after() > delivered).count()
        >= client.all().size() - client.faults()) {
      inboxes.forEach(inbox -> inbox.hasLost = true);
      inboxes.clear();
      heard.clear();
    }
    notifyAll();
    return delivered > before;
  }

  private @Nullable Notification nextOrNull() {
    List<Notification> offered =
        heard.values().stream()
            .filter(each ->
                each.after() >= 0
                    && each.after() <= delivered
                    && delivered - each.after() < each.notifications().size())
            .map(each -> each.notifications().get((int) (delivered - each.after())))
            .toList();
    return offered.stream()
        .filter(each -> Collections.frequency(offered, each) > client.faults())
        .findAny()
        .orElse(null);
  }
}
