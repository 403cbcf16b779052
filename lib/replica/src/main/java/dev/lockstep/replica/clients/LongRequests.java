package dev.lockstep.replica.clients;

import dev.lockstep.network.ClientConnection;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.replica.runtime.ReplicaCounters;
import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The connections of one client loop whose next message is long, in the order of arrival (RULES
 * 65). While the group has enough work, such a message stays in the network, where it costs the
 * replica nothing. On its loop.
 */
@NullMarked
final class LongRequests {
  /**
   * So many bytes may begin in one round of the loop. Otherwise a burst would begin all at once,
   * before the core has seen any of it.
   */
  static final int ROUND_BYTES = 1 << 20;

  private static final long LOOK_MILLIS = 2;

  /** A request that waits so long shows a backlog, whether ordering or reading is behind. */
  private static final long BACKLOG_NANOS = 50_000_000;

  private final EventLoop loop;
  private final RequestHandover handover;
  private final ReplicaCounters counters;
  private final Consumer<ClientConnection> review;

  private final LongSupplier clock;

  private record Unread(int bytes, long sinceNanos) {}

  private final Map<ClientConnection, Unread> unread = new LinkedHashMap<>();

  private long begunBytes;
  private boolean isScheduled;

  /**
   * @param review told when a connection begins or ends to wait
   */
  LongRequests(
      EventLoop loop,
      RequestHandover handover,
      ReplicaCounters counters,
      Consumer<ClientConnection> review,
      LongSupplier clock) {
    this.clock = clock;
    this.loop = loop;
    this.handover = handover;
    this.counters = counters;
    this.review = review;
  }

  void onBegun(ClientConnection connection, int bytes) {
    if (handover.takesLongRequests() && unread.isEmpty() && begunBytes < ROUND_BYTES) {
      begunBytes += bytes;
    } else {
      unread.put(connection, new Unread(bytes, clock.getAsLong()));
      handover.countUnread(1);
      review.accept(connection);
    }
    scheduleRound();
  }

  boolean isWaiting(ClientConnection connection) {
    return unread.containsKey(connection);
  }

  void forget(ClientConnection connection) {
    if (unread.remove(connection) != null) {
      handover.countUnread(-1);
    }
  }

  /** A scheduled task runs only after the next look at the sockets. */
  private void scheduleRound() {
    if (!isScheduled && (begunBytes > 0 || !unread.isEmpty())) {
      isScheduled = true;
      loop.schedule(this::nextRound, begunBytes > 0 ? 0 : LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void nextRound() {
    isScheduled = false;
    begunBytes = 0;
    Set<ClientId> awaited = unread.isEmpty() ? Set.of() : handover.awaitedClients();
    if (!awaited.isEmpty()) {
      for (ClientConnection connection : List.copyOf(unread.keySet())) {
        if (begunBytes < ROUND_BYTES && awaited.contains(connection.client())) {
          begin(connection);
        }
      }
    }
    while (!unread.isEmpty() && begunBytes < ROUND_BYTES && handover.takesLongRequests()) {
      begin(unread.keySet().iterator().next());
    }
    scheduleRound();
  }

  private void begin(ClientConnection connection) {
    Unread waiting = Objects.requireNonNull(unread.get(connection));
    long waited = clock.getAsLong() - waiting.sinceNanos();
    if (begunBytes == 0) {
      handover.onWaitedUnread(waited);
    }
    if (waited >= BACKLOG_NANOS) {
      counters.longRequestWaits();
    }
    begunBytes += waiting.bytes();
    forget(connection);
    review.accept(connection);
  }
}
