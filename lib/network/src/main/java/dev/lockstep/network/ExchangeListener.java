package dev.lockstep.network;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Accepts connections that carry one request and one answer, as a replica's administration endpoint
 * does. A connection has limited time, and of too many the oldest is closed: whoever reaches the
 * port must not be able to keep the administrator from it.
 */
@NullMarked
public final class ExchangeListener implements AutoCloseable {
  private final EventLoopGroup loop;
  private final int maxConnections;
  private final Duration patience;
  private final Channel server;
  private final LongAdder timedOut = new LongAdder();
  private final LongAdder evicted = new LongAdder();

  /** The oldest first. Used on the loop. */
  private final Set<Exchange> exchanges = new LinkedHashSet<>();

  /**
   * Starts listening.
   *
   * @param loop has one thread, and is shut down with this listener
   * @param accepted adds the handlers to a new connection
   * @throws IOException if the address cannot be bound
   */
  public ExchangeListener(
      EventLoopGroup loop,
      InetSocketAddress address,
      int maxConnections,
      Duration patience,
      Consumer<Exchange> accepted)
      throws IOException {
    this.loop = loop;
    this.maxConnections = maxConnections;
    this.patience = patience;
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(Transports.serverChannels(loop))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (makeRoom()) {
                      accepted.accept(new Exchange(channel));
                    } else {
                      channel.close();
                    }
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    server = bound.channel();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(
          "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
    }
  }

  private boolean makeRoom() {
    if (exchanges.size() < maxConnections) {
      return true;
    }
    for (Exchange oldest : exchanges) {
      if (!oldest.held) {
        exchanges.remove(oldest);
        evicted.increment();
        oldest.channel.close();
        return true;
      }
    }
    return false;
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) server.localAddress();
  }

  /** How many connections were closed because their time was up. */
  public long timedOut() {
    return timedOut.sum();
  }

  /** How many connections were closed to make room for a newer one. */
  public long evicted() {
    return evicted.sum();
  }

  @Override
  public void close() {
    if (!loop.isShuttingDown()) {
      // A loop that is shut down during a task ends without closing its channels.
      loop.execute(() -> {
        server.close();
        List.copyOf(exchanges).forEach(exchange -> exchange.channel.close());
      });
    }
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  /** One connection. */
  public final class Exchange {
    private final Channel channel;
    private Future<?> deadline;
    private boolean held;

    private Exchange(Channel channel) {
      this.channel = channel;
      exchanges.add(this);
      deadline = closeLater();
      channel.closeFuture().addListener(closed -> forgetIfOver());
    }

    public Channel channel() {
      return channel;
    }

    /**
     * Keeps the connection's place until {@link #answer}, without a deadline and also if the client
     * leaves. So the limit on connections bounds the requests being served. Call it on the loop.
     */
    public void hold() {
      held = true;
      deadline.cancel(false);
    }

    /** Sends the answer and closes the connection. Any thread may call it. */
    public void answer(Object response) {
      try {
        loop.execute(() -> {
          if (held) {
            held = false;
            deadline = closeLater();
            forgetIfOver();
          }
          channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        });
      } catch (RejectedExecutionException closed) {
        ReferenceCountUtil.release(response);
      }
    }

    private Future<?> closeLater() {
      return loop.schedule(
          () -> {
            timedOut.increment();
            channel.close();
          },
          patience.toNanos(),
          TimeUnit.NANOSECONDS);
    }

    private void forgetIfOver() {
      if (!held && !channel.isOpen()) {
        deadline.cancel(false);
        exchanges.remove(this);
      }
    }
  }
}
