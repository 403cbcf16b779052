package dev.lockstep.fabric.admin;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small HTTP server that answers one request for each connection. The number of connections, the
 * size of a request and the time to send it are bounded.
 */
@NullMarked
public final class HttpEndpoint implements AutoCloseable {
  static final int MAX_CONNECTIONS = 32;

  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
  private static final int IO_SECONDS = 15;

  private final EventLoopGroup loop;
  private final ExecutorService workers;
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
  private final Channel listener;

  /** Answers requests. It may block. */
  public interface Handler {
    FullHttpResponse answer(FullHttpRequest request);

    /** Longer requests are answered with status 413. */
    int maxBodyBytes();
  }

  /**
   * Builds the TLS settings of a server from PEM. With client roots, clients need a certificate.
   */
  public static SslContext tls(byte[] certificate, byte[] key, byte @Nullable [] clientRoots)
      throws IOException {
    try {
      SslContextBuilder builder =
          SslContextBuilder.forServer(
                  new ByteArrayInputStream(certificate), new ByteArrayInputStream(key))
              .sslProvider(SslProvider.JDK);
      if (clientRoots != null) {
        builder.clientAuth(ClientAuth.REQUIRE).trustManager(new ByteArrayInputStream(clientRoots));
      }
      return builder.build();
    } catch (IllegalArgumentException e) {
      throw new IOException("the TLS key or certificates cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Starts listening.
   *
   * @param name for its threads and in messages
   */
  public HttpEndpoint(
      String name, InetSocketAddress address, @Nullable SslContext tls, Handler handler)
      throws IOException {
    DefaultThreadFactory threads = new DefaultThreadFactory("fabric-" + name, true);
    loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
    workers = Executors.newCachedThreadPool(threads); // at most one for each connection
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, tls, handler);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    listener = bound.channel();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(
          "the %s endpoint cannot listen at %s:%d: %s"
              .formatted(name, address.getHostString(), address.getPort(), bound.cause()),
          bound.cause());
    }
  }

  private void accept(Channel channel, @Nullable SslContext tls, Handler handler) {
    if (!connections.tryAcquire()) {
      channel.close();
      return;
    }
    if (tls != null) {
      channel.pipeline().addLast(tls.newHandler(channel.alloc()));
    }
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(),
            new HttpObjectAggregator(handler.maxBodyBytes(), true),
            new Exchange(channel, handler));
  }

  /** One connection. It keeps its permit until it is closed and its handler has returned. */
  private final class Exchange extends SimpleChannelInboundHandler<FullHttpRequest> {
    private final Channel channel;
    private final Handler handler;
    private final Future<?> deadline;
    private boolean received;

    Exchange(Channel channel, Handler handler) {
      this.channel = channel;
      this.handler = handler;
      deadline = closeLater();
      channel
          .closeFuture()
          .addListener(
              closed -> {
                if (!received) {
                  connections.release();
                }
              });
    }

    private Future<?> closeLater() {
      Future<?> closing = loop.schedule(() -> channel.close(), IO_SECONDS, TimeUnit.SECONDS);
      channel.closeFuture().addListener(closed -> closing.cancel(false));
      return closing;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
      if (received || !channel.isOpen()) {
        return;
      }
      received = true;
      deadline.cancel(false);
      channel.config().setAutoRead(false);
      request.retain();
      workers.execute(
          () -> {
            FullHttpResponse response = answer(request);
            HttpUtil.setKeepAlive(response, false);
            closeLater();
            channel.closeFuture().addListener(closed -> connections.release());
            channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
          });
    }

    private FullHttpResponse answer(FullHttpRequest request) {
      try {
        return request.decoderResult().isSuccess()
            ? handler.answer(request)
            : Responses.error(HttpResponseStatus.BAD_REQUEST, "the request is not valid HTTP");
      } catch (RuntimeException e) {
        LOG.error("an HTTP request failed", e);
        return Responses.error(HttpResponseStatus.INTERNAL_SERVER_ERROR, "see the node's log");
      } finally {
        request.release();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("an HTTP connection failed: {}", cause.toString());
      context.close();
    }
  }

  public int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    workers.shutdownNow();
  }
}
