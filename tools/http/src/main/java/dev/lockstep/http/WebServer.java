package dev.lockstep.http;

import dev.lockstep.capacity.Capacity;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves routes over HTTP/1.1, on one event loop. */
@NullMarked
public final class WebServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final int URL_BYTES = 26 << 10;
  private static final int HEADER_BYTES = 8 << 10;
  private static final int IDLE_MINUTES = 10;
  private static final int WORKERS = 64;

  /** Is told of each response, on the event loop. */
  @FunctionalInterface
  public interface Listener {
    /** The route is its name, or {@code none}. */
    void answered(String route, int status, long nanos);

    /** A caller that has shown its token begins a call. A header that it lacks is null. */
    default Trace trace(String method, Function<String, @Nullable String> headers) {
      return Trace.NONE;
    }
  }

  private final Vertx vertx;
  private final ThreadPoolExecutor workers;
  private final Access access;
  private int port;
  private List<Capacity> capacities = List.of();

  private WebServer(Access access) {
    this.access = access;
    vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(1)
                .setUseDaemonThread(true)
                // Its warning is a stack trace, and a busy machine is enough to cause it.
                .setMaxEventLoopExecuteTime(Long.MAX_VALUE)
                .setFileSystemOptions(
                    new FileSystemOptions()
                        .setClassPathResolvingEnabled(false)
                        .setFileCachingEnabled(false)));
    // The bound on calls in flight bounds the queue.
    workers =
        new ThreadPoolExecutor(
            WORKERS,
            WORKERS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("lockstep-http", true));
    workers.allowCoreThreadTimeOut(true);
  }

  /**
   * Starts to listen.
   *
   * @throws IOException with one sentence if the address or the TLS files cannot be used
   */
  public static WebServer start(Access access, Bounds bounds, List<Route> routes, Listener listener)
      throws IOException {
    return start(access, bounds, Map.of(access.token(), routes), null, listener);
  }

  /**
   * The same with several tokens in place of that of the access. The first one's open routes serve
   * everybody else.
   *
   * @param users checks all other tokens, whose users get the first one's routes
   */
  public static WebServer start(
      Access access,
      Bounds bounds,
      Map<String, List<Route>> routesByToken,
      User.@Nullable Tokens users,
      Listener listener)
      throws IOException {
    HttpServerOptions options = options(access);
    WebServer server = new WebServer(access);
    Context loop = server.vertx.getOrCreateContext();
    Connections connections = new Connections(bounds);
    Dispatcher dispatcher =
        new Dispatcher(
            loop, access, bounds, routesByToken, users, connections, server.workers, listener);
    server.capacities = dispatcher.capacities();
    try {
      server.port =
          server
              .vertx
              .createHttpServer(options)
              .connectionHandler(
                  connection -> connections.add(connection.exceptionHandler(WebServer::ignore)))
              .exceptionHandler(WebServer::ignore)
              .invalidRequestHandler(dispatcher::handleInvalid)
              .requestHandler(dispatcher::handle)
              .listen(SocketAddress.inetSocketAddress(access.address()))
              .toCompletionStage()
              .toCompletableFuture()
              .join()
              .actualPort();
      return server;
    } catch (CompletionException e) {
      server.close();
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new IOException(
          (cause instanceof SocketException || access.tls() == null
                  ? "cannot listen on " + NetUtil.toSocketAddressString(access.address())
                  : "the TLS certificate or key cannot be used")
              + ": "
              + cause.getMessage(),
          e);
    }
  }

  private static HttpServerOptions options(Access access) throws IOException {
    HttpServerOptions options =
        new HttpServerOptions()
            .setHttp2ClearTextEnabled(false)
            .setMaxInitialLineLength(URL_BYTES)
            .setMaxHeaderSize(HEADER_BYTES)
            .setIdleTimeout(IDLE_MINUTES)
            .setIdleTimeoutUnit(TimeUnit.MINUTES);
    Access.Tls tls = access.tls();
    if (tls != null) {
      options
          .setSsl(true)
          .setUseAlpn(false)
          .setKeyCertOptions(
              new PemKeyCertOptions()
                  .setCertValue(Buffer.buffer(Files.readAllBytes(tls.certificate())))
                  .setKeyValue(Buffer.buffer(Files.readAllBytes(tls.key()))));
      if (!tls.clientRoots().isEmpty()) {
        PemTrustOptions roots = new PemTrustOptions();
        for (Path root : tls.clientRoots()) {
          roots.addCertValue(Buffer.buffer(Files.readAllBytes(root)));
        }
        options.setClientAuth(ClientAuth.REQUIRED).setTrustOptions(roots);
      }
    }
    return options;
  }

  private static void ignore(Throwable failure) {
    LOG.debug("a connection failed: {}", failure.toString());
  }

  /** Its limits, for metrics. */
  public List<Capacity> capacities() {
    return capacities;
  }

  /** Where it listens, without a path. */
  public URI address() {
    return URI.create(
        access.scheme()
            + "://"
            + NetUtil.toSocketAddressString(access.address().getHostString(), port));
  }

  /** Closes all connections. Calls in flight get no answer. */
  @Override
  public void close() {
    workers.shutdownNow();
    vertx
        .close()
        .toCompletionStage()
        .toCompletableFuture()
        .completeOnTimeout(null, 2, TimeUnit.SECONDS)
        .join();
  }
}
