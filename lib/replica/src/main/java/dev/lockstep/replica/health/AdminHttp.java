package dev.lockstep.replica.health;

import dev.lockstep.network.ExchangeListener;
import dev.lockstep.network.HttpRefusal;
import dev.lockstep.network.Transports;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessageDecoderResult;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * As much HTTP as an administrator's endpoint needs: GET, one request for each connection. No
 * connection holds a thread, none lasts longer than a few seconds, and of too many the oldest goes:
 * whoever reaches the port must not be able to keep the administrator from it.
 */
final class AdminHttp implements AutoCloseable {
  /** What happened at the endpoint. */
  enum Event {
    /** A request was answered. */
    ANSWERED,
    /** It was no request that is understood here. */
    BAD_REQUEST,
    /** A connection was closed since nothing came of it in time. */
    TIMED_OUT,
    /** A connection was closed to make room for a newer one. */
    EVICTED
  }

  /** A page, or why there is none. */
  record Answer(int code, String type, String body) {}

  private static final int CONNECTIONS = 64;
  private static final int REQUEST_BYTES = 8192;
  private static final long SECONDS = 5;
  private static final int WAITING = 64;

  private final Consumer<Throwable> onFailure;
  private final Set<String> hosts;
  private final Function<String, Answer> pages;
  private final ThreadPoolExecutor workers;
  private final ExchangeListener listener;
  private final Map<Event, LongAdder> counts = new EnumMap<>(Event.class);

  /**
   * @param onFailure hears of an {@link Error} while a connection is served; what else ends one of
   *     the threads is for whoever made them
   * @param address port 0 takes a free one
   * @param hosts names under which the endpoint is known, beside {@code localhost} and addresses
   * @param pages by path; may take its time; null if there is no such page
   * @throws IOException if the address cannot be bound
   */
  AdminHttp(
      ThreadFactory threads,
      Consumer<Throwable> onFailure,
      InetSocketAddress address,
      Collection<String> hosts,
      Function<String, Answer> pages)
      throws IOException {
    this.onFailure = onFailure;
    this.hosts = hosts.stream().map(AdminHttp::lower).collect(Collectors.toSet());
    this.pages = pages;
    for (Event event : Event.values()) {
      counts.put(event, new LongAdder());
    }
    workers =
        new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING), threads);
    listener =
        new ExchangeListener(
            Transports.loops(1, threads, this::failed),
            address,
            CONNECTIONS,
            Duration.ofSeconds(SECONDS),
            exchange -> exchange.channel().pipeline().addLast(codec(), new Reader(exchange)));
  }

  InetSocketAddress address() {
    return listener.address();
  }

  long count(Event event) {
    return switch (event) {
      case TIMED_OUT -> listener.timedOut();
      case EVICTED -> listener.evicted();
      default -> counts.get(event).sum();
    };
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  private static HttpServerCodec codec() {
    HttpDecoderConfig config =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(REQUEST_BYTES)
            .setMaxHeaderSize(REQUEST_BYTES);
    try {
      // Scripts end lines with LF alone. With one request per connection, none can be smuggled in.
      return new HttpServerCodec(config.setStrictLineParsing(false));
    } catch (NoSuchMethodError olderNettyIsLenient) {
      return new HttpServerCodec(config);
    }
  }

  private void failed(Throwable cause) {
    if (cause instanceof Error) {
      onFailure.accept(cause);
    }
  }

  /** Keeps further bytes from the decoder. Left unread, they would reset the connection. */
  private static final class Discard extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {}
  }

  /** Answers the head of the first request; what comes after it is not looked at. */
  private final class Reader extends SimpleChannelInboundHandler<HttpObject> {
    private final ExchangeListener.Exchange exchange;
    private boolean complete;

    Reader(ExchangeListener.Exchange exchange) {
      this.exchange = exchange;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      // The decoder also reports a head that the closing of its connection cut short.
      if (!complete && part instanceof HttpRequest request && context.channel().isActive()) {
        complete = true;
        context.pipeline().addFirst(new Discard());
        handle(request);
      }
    }

    /**
     * A page of the web that an administrator looks at may have its own name lead here (DNS
     * rebinding), and would then read what only he may; its requests come with that name.
     */
    private boolean isMeant(String host) {
      return host == null
          || host.equals("localhost")
          || NetUtil.isValidIpV4Address(host)
          || NetUtil.isValidIpV6Address(host)
          || hosts.contains(host);
    }

    /** What the request is for, without the port; null if it does not say so. */
    private String hostOrNull(HttpRequest request) {
      String host = request.headers().get(HttpHeaderNames.HOST);
      if (host == null) {
        return null;
      }
      return host.startsWith("[")
          ? host.replaceFirst("^\\[([^\\]]*)\\].*", "$1")
          : lower(host).replaceFirst(":\\d*$", "");
    }

    private void handle(HttpRequest request) {
      DecoderResult decoded = request.decoderResult();
      HttpVersion version = request.protocolVersion();
      if (decoded.cause() instanceof TooLongFrameException
          || (decoded instanceof HttpMessageDecoderResult head
              && head.totalSize() > REQUEST_BYTES)) {
        bad(431, "not understood\n");
      } else if (decoded.isFailure() || !version.text().startsWith("HTTP/1.")) {
        bad(400, "not understood\n");
      } else if (!isMeant(hostOrNull(request))) {
        bad(403, "use an IP address, or the host name in cluster.yaml\n");
      } else if (!request.method().equals(HttpMethod.GET)) {
        bad(405, "not understood\n");
      } else {
        HttpRefusal.of("GET", request.headers()::getAll, false)
            .ifPresentOrElse(
                refusal -> bad(refusal.status(), refusal.detail() + "\n"),
                () -> enqueue(new QueryStringDecoder(request.uri()).rawPath()));
      }
    }

    private void bad(int code, String why) {
      counts.get(Event.BAD_REQUEST).increment();
      send(new Answer(code, "text/plain", why));
    }

    private void enqueue(String path) {
      try {
        workers.execute(() -> answer(path));
      } catch (RejectedExecutionException e) {
        send(new Answer(503, "text/plain", "too many concurrent requests\n"));
      }
    }

    private void answer(String path) {
      Answer answer = pages.apply(path);
      if (answer == null) {
        counts.get(Event.BAD_REQUEST).increment();
        send(new Answer(404, "text/plain", "there is no " + path + "\n"));
      } else {
        counts.get(Event.ANSWERED).increment();
        send(answer);
      }
    }

    private void send(Answer answer) {
      byte[] body = answer.body.getBytes(StandardCharsets.UTF_8);
      FullHttpResponse response =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              HttpResponseStatus.valueOf(answer.code),
              Unpooled.wrappedBuffer(body));
      response
          .headers()
          .set("Content-Type", answer.type)
          .setInt("Content-Length", body.length)
          .set("Connection", "close");
      exchange.answer(response);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close(); // the other end's trouble, or it is gone
      failed(cause);
    }
  }

  @Override
  public void close() {
    workers.shutdown();
    listener.close();
  }
}
