package dev.lockstep.network;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultEventExecutorChooserFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.nio.channels.spi.SelectorProvider;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes event loops on Netty 4.1 and 4.2. Frameworks such as Spring Boot choose the version for the
 * application, so this uses the constructors that both have, although 4.2 deprecates them.
 */
@NullMarked
@SuppressWarnings("deprecation")
final class LoopGroups {
  private static final boolean HAS_IO_HANDLERS = hasIoHandlers();

  private LoopGroups() {}

  private static boolean hasIoHandlers() {
    try {
      Class.forName("io.netty.channel.IoEventLoopGroup", false, EventLoop.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException netty41) {
      return false;
    }
  }

  /**
   * @param queues makes the task queue of each loop; null for Netty's own
   */
  static EventLoopGroup create(
      int count, ThreadFactory threads, @Nullable Supplier<Queue<Runnable>> queues) {
    io.netty.channel.EventLoopTaskQueueFactory factory =
        queues == null ? null : capacity -> queues.get();
    if (Epoll.isAvailable()) {
      return new io.netty.channel.epoll.EpollEventLoopGroup(
          count,
          new ThreadPerTaskExecutor(threads),
          DefaultEventExecutorChooserFactory.INSTANCE,
          DefaultSelectStrategyFactory.INSTANCE,
          RejectedExecutionHandlers.reject(),
          factory);
    }
    return new io.netty.channel.nio.NioEventLoopGroup(
        count,
        new ThreadPerTaskExecutor(threads),
        DefaultEventExecutorChooserFactory.INSTANCE,
        SelectorProvider.provider(),
        DefaultSelectStrategyFactory.INSTANCE,
        RejectedExecutionHandlers.reject(),
        factory);
  }

  /** Whether the loops, which may be the application's own, use epoll. */
  static boolean isEpoll(EventLoopGroup loops) {
    if (HAS_IO_HANDLERS) {
      return Netty42.isEpoll(loops);
    }
    EventLoopGroup group = loops instanceof EventLoop loop ? loop.parent() : loops;
    return group instanceof io.netty.channel.epoll.EpollEventLoopGroup;
  }

  /** A class of its own, so that Netty 4.1 never has to link it. */
  private static final class Netty42 {
    static boolean isEpoll(EventLoopGroup loops) {
      return loops instanceof IoEventLoopGroup io && io.isIoType(EpollIoHandler.class);
    }
  }
}
