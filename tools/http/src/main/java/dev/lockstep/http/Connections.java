package dev.lockstep.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.HashSet;
import java.util.LinkedHashSet;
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
  private final Set<HttpConnection> anonymous = new LinkedHashSet<>();
  private final Set<HttpConnection> known = new HashSet<>();

  /** Kept for a moment, so that their first request can be answered with 429. */
  private final Set<HttpConnection> surplus = new HashSet<>();

  Connections(Vertx vertx, int most) {
    this.vertx = vertx;
    this.most = most;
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

  int count() {
    return anonymous.size() + known.size();
  }
}
