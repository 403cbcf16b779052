package dev.lockstep.fabric.admin;

import dev.lockstep.network.ExchangeListener;
import dev.lockstep.network.HttpRefusal;
import dev.lockstep.network.Transports;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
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
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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

  private final ExecutorService workers;
  private final ExchangeListener listener;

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
    workers = Executors.newCachedThreadPool(threads); // at most one for each connection
    try {
      listener =
          new ExchangeListener(
              Transports.daemonLoops(1, "fabric-" + name + "-io"),
              address,
              MAX_CONNECTIONS,
              Duration.ofSeconds(IO_SECONDS),
              exchange -> accept(exchange, tls, handler));
    } catch (IOException e) {
      throw new IOException(
          "the %s endpoint cannot listen at %s:%d: %s"
              .formatted(name, address.getHostString(), address.getPort(), e.getCause()),
          e);
    }
  }

  private void accept(
      ExchangeListener.Exchange exchange, @Nullable SslContext tls, Handler handler) {
    Channel channel = exchange.channel();
    if (tls != null) {
      channel.pipeline().addLast(tls.newHandler(channel.alloc()));
    }
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(),
            new HttpObjectAggregator(handler.maxBodyBytes(), true),
            new Reader(exchange, handler));
  }

  /** Hands the first request of a connection to a worker. */
  private final class Reader extends SimpleChannelInboundHandler<FullHttpRequest> {
    private final ExchangeListener.Exchange exchange;
    private final Handler handler;
    private boolean received;

    Reader(ExchangeListener.Exchange exchange, Handler handler) {
      this.exchange = exchange;
      this.handler = handler;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
      if (received || !context.channel().isOpen()) {
        return;
      }
      received = true;
      exchange.hold();
      context.channel().config().setAutoRead(false);
      request.retain();
      workers.execute(
          () -> {
            FullHttpResponse response = answer(request);
            HttpUtil.setKeepAlive(response, false);
            exchange.answer(response);
          });
    }

    private FullHttpResponse answer(FullHttpRequest request) {
      try {
        if (request.decoderResult().isFailure()) {
          return Responses.error(HttpResponseStatus.BAD_REQUEST, "the request is not valid HTTP");
        }
        return HttpRefusal.of(request.method().name(), request.headers()::getAll, false)
            .map(each -> Responses.error(HttpResponseStatus.valueOf(each.status()), each.detail()))
            .orElseGet(() -> handler.answer(request));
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
    return listener.address().getPort();
  }

  @Override
  public void close() {
    listener.close();
    workers.shutdownNow();
  }
}
