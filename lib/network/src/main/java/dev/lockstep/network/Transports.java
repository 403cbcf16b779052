package dev.lockstep.network;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** Event loops on the best transport that loads on this machine. */
public final class Transports {
  /** Netty's own idea of being writable is not used: the budgets of connections are. */
  static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(Integer.MAX_VALUE - 1, Integer.MAX_VALUE);

  /** The option for {@link #readSizes}, by the name that Netty 4.1 has too. */
  @SuppressWarnings("deprecation")
  static final ChannelOption<RecvByteBufAllocator> READ_SIZES = ChannelOption.RCVBUF_ALLOCATOR;

  private Transports() {}

  /** What one connection reads before the others get their turn; new for each use. */
  static RecvByteBufAllocator readSizes() {
    return new AdaptiveRecvByteBufAllocator(1 << 10, 4 << 10, 64 << 10).maxMessagesPerRead(2);
  }

  /** The same in small pieces, because each of thousands may stop with one piece unread. */
  static RecvByteBufAllocator smallReadSizes() {
    return new AdaptiveRecvByteBufAllocator(1 << 10, 4 << 10, 16 << 10).maxMessagesPerRead(8);
  }

  /**
   * Event loops, each with a thread of its own.
   *
   * @param threadName the threads are called by it, with a number behind
   */
  public static EventLoopGroup loops(int count, String threadName) {
    return LoopGroups.create(count, new DefaultThreadFactory(threadName), null);
  }

  /** As {@link #loops(int, String)}, with threads that do not keep the JVM alive. */
  public static EventLoopGroup daemonLoops(int count, String threadName) {
    return LoopGroups.create(count, new DefaultThreadFactory(threadName, true), null);
  }

  /**
   * Event loops of which it is heard when something is thrown on them that nobody catches: by a
   * task, or, if it is an {@link Error}, while a connection is served. Netty alone would log it and
   * go on.
   *
   * @param onFailure called on the loop
   */
  public static EventLoopGroup loops(
      int count, ThreadFactory threads, Consumer<Throwable> onFailure) {
    return WatchedLoops.create(count, threads, onFailure);
  }

  /** What carries bytes and what encrypts them here, for logs and reports. */
  public static String description() {
    return (Epoll.isAvailable() ? "epoll" : "NIO")
        + ", "
        + (OpenSsl.isAvailable() ? OpenSsl.versionString() : "TLS of the JDK");
  }

  static Class<? extends SocketChannel> channels(EventLoopGroup loops) {
    return LoopGroups.isEpoll(loops) ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** The kind of listening channel that these loops can serve. */
  public static Class<? extends ServerChannel> serverChannels(EventLoopGroup loops) {
    return LoopGroups.isEpoll(loops)
        ? EpollServerSocketChannel.class
        : NioServerSocketChannel.class;
  }

  /**
   * Takes a channel from its event loop to another one.
   *
   * @param arrived called there, also if the channel was closed on the way
   * @param failed called, somewhere, if the other loop does not take the channel any more
   */
  static void move(Channel channel, EventLoop loop, Runnable arrived, Runnable failed) {
    channel
        .deregister()
        .addListener(left ->
            loop.register(channel)
                .addListener(joined -> {
                  if (joined.isSuccess()) {
                    arrived.run();
                  } else {
                    channel.close();
                    failed.run();
                  }
                }));
  }
}
