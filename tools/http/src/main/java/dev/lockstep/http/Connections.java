package dev.lockstep.http;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.capacity.Entrance;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.net.impl.VertxConnection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The open connections, and the responses that wait in them. For the event loop only. */
@NullMarked
final class Connections {
  final Entrance entrance;
  final Capacity unread;
  private final Map<HttpConnection, Entrance.Ticket> tickets = new HashMap<>();

  Connections(Bounds bounds) {
    entrance = new Entrance(bounds.connections());
    unread = new Capacity("answers", 4 * bounds.bufferedBytes());
  }

  /** Closes at once. Vert.x's own close waits until the peer has read all that was written. */
  static void abort(HttpConnection connection) {
    ((ConnectionBase) connection).channelHandlerContext().close();
  }

  /** Reads nothing from it for a while. */
  static void rest(HttpConnection connection, Vertx timers, long millis) {
    VertxConnection inner = (VertxConnection) connection;
    inner.doPause();
    timers.setTimer(millis, id -> inner.doResume());
  }

  void add(HttpConnection connection) {
    Entrance.Ticket ticket =
        entrance.arrive(connection.remoteAddress().hostAddress(), () -> abort(connection));
    tickets.put(connection, ticket);
    connection.closeHandler(closed -> {
      tickets.remove(connection);
      ticket.close();
    });
  }

  void admit(HttpConnection connection, String identity) {
    Entrance.Ticket ticket = tickets.get(connection);
    if (ticket == null || !ticket.admit(identity)) {
      throw Problem.full("open connections");
    }
  }

  /** Counts a response until it is sent. */
  void sending(HttpConnection connection, String identity, int bytes, Future<Void> sent) {
    if (!sent.isComplete()) {
      Capacity.Claim claim = unread.claim(identity, () -> abort(connection));
      claim.displace(bytes);
      sent.onComplete(result -> claim.close());
    }
  }
}
