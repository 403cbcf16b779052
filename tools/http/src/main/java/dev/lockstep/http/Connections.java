package dev.lockstep.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the open connections. Those that have never shown the token make room first. For the event
 * loop only.
 */
@NullMarked
final class Connections {
  private static final long SURPLUS_MILLIS = 1000;
  private static final int SURPLUS_MAX = 64;

  private final Vertx vertx;
  private final int most;
  private final long unreadMax;
  private final Set<HttpConnection> anonymous = new LinkedHashSet<>();
  private final Set<HttpConnection> known = new HashSet<>();

  /** Kept for a moment, so that their first request can be answered with 429. */
  private final Set<HttpConnection> surplus = new HashSet<>();

  /** The bytes of responses that are not sent yet, oldest first. */
  private final Map<HttpConnection, Integer> unread = new LinkedHashMap<>();

  private long unreadBytes;

  Connections(Vertx vertx, Bounds bounds) {
    this.vertx = vertx;
    most = bounds.connections();
    unreadMax = 4 * bounds.bufferedBytes();
  }

  /** Closes at once. Vert.x's own close waits until the peer has read all that was written. */
  static void abort(HttpConnection connection) {
    ((ConnectionBase) connection).channelHandlerContext().close();
  }

  void add(HttpConnection connection) {
    connection.closeHandler(
        closed -> {
          anonymous.remove(connection);
          known.remove(connection);
          surplus.remove(connection);
        });
    if (count() >= most && !anonymous.isEmpty()) {
      HttpConnection oldest = anonymous.iterator().next();
      anonymous.remove(oldest);
      abort(oldest);
    }
    if (count() < most) {
      anonymous.add(connection);
    } else if (surplus.size() < SURPLUS_MAX) {
      surplus.add(connection);
      vertx.setTimer(SURPLUS_MILLIS, id -> abort(connection));
    } else {
      abort(connection);
    }
  }

  void requireRoom(HttpConnection connection) {
    if (surplus.contains(connection)) {
      throw Problem.busy("The server has " + most + " open connections, which is its limit.");
    }
  }

  void authenticated(HttpConnection connection) {
    if (anonymous.remove(connection)) {
      known.add(connection);
    }
  }

  /**
   * Counts a response until it is sent. If too many wait, those who have left theirs unread longest
   * are dropped.
   */
  void sending(HttpConnection connection, int bytes, Future<Void> sent) {
    if (sent.isComplete()) {
      return;
    }
    while (!unread.isEmpty() && unreadBytes + bytes > unreadMax) {
      HttpConnection slowest = unread.keySet().iterator().next();
      forget(slowest);
      abort(slowest);
    }
    unread.merge(connection, bytes, Integer::sum);
    unreadBytes += bytes;
    sent.onComplete(result -> forget(connection));
  }

  private void forget(HttpConnection connection) {
    unreadBytes -= Objects.requireNonNullElse(unread.remove(connection), 0);
  }

  private int count() {
    return anonymous.size() + known.size();
  }
}
