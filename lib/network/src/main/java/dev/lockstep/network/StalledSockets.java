package dev.lockstep.network;

import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Ends a connection whose retransmissions have backed off to seconds. When the link heals, a new
 * connection works sooner. An end that is merely not reading still acknowledges, and is left alone.
 * Only epoll can tell.
 */
@NullMarked
final class StalledSockets {
  private static final long LOOK_MILLIS = 1_000;
  private static final int RETRANSMISSIONS = 4;

  private StalledSockets() {}

  /** Looks until the connection ends, on whichever loop it is. */
  static void watch(Connection connection) {
    if (connection.channel() instanceof EpollSocketChannel socket) {
      socket
          .eventLoop()
          .schedule(() -> look(connection, socket), LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private static void look(Connection connection, EpollSocketChannel socket) {
    if (!socket.isActive()) {
      return;
    }
    if (socket.eventLoop().inEventLoop() && socket.tcpInfo().retransmits() >= RETRANSMISSIONS) {
      connection.close();
    } else {
      watch(connection);
    }
  }
}
