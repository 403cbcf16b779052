package dev.lockstep.network;

import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import org.jspecify.annotations.NullMarked;

/** Judges a link by the kernel's figures, which a busy JVM does not change. Only epoll has them. */
@NullMarked
final class LinkQuality {
  /** More than any distance on earth explains. */
  private static final long CONGESTED_MICROS = 700_000;

  private static final int LOSS_PERCENT = 2;
  private static final int PACKET_BYTES = 1_400;

  private long packets;
  private long retransmitted;

  void onSent(int bytes) {
    packets += 1 + bytes / PACKET_BYTES;
  }

  /** Whether it has lost packets since the last call, or has a long queue. */
  boolean isPoor(Connection connection) {
    if (!(connection.channel() instanceof EpollSocketChannel socket) || !socket.isActive()) {
      return false;
    }
    EpollTcpInfo tcp = socket.tcpInfo();
    boolean isLossy = 100 * (tcp.totalRetrans() - retransmitted) > LOSS_PERCENT * packets;
    packets = 0;
    retransmitted = tcp.totalRetrans();
    return isLossy || tcp.retransmits() > 0 || tcp.rtt() > CONGESTED_MICROS;
  }
}
