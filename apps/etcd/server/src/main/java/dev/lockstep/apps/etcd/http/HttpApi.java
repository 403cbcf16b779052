package dev.lockstep.apps.etcd.http;

import dev.lockstep.capacity.Entrance;
import dev.lockstep.grpc.Intake;
import dev.lockstep.network.HttpRefusal;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server behind a {@link SharedPort}. It starts with the first HTTP connection, on a
 * loopback port of its own, and answers only the relays, because they know who calls.
 */
@NullMarked
public final class HttpApi implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final long CLOSE_SECONDS = 5;

  /** A relay's client, and the action that closes its connection even if it does not read. */
  record Source(Peer peer, InetAddress address, Entrance.Ticket ticket, Runnable disconnect) {}

  final Intake intake;
  private final Map<String, ServerMethodDefinition<?, ?>> methods;
  private final Probes probes;
  private final BiFunction<Peer, Metadata, Optional<String>> logins;

  /** By the address of each relay. */
  private final Map<String, Source> relays = new ConcurrentHashMap<>();

  private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();
  private @Nullable Vertx vertx;

  /**
   * An interface to these services, which the intake must intercept.
   *
   * @param logins names the login that a caller proves
   */
  public HttpApi(
      List<ServerServiceDefinition> services,
      Probes probes,
      Intake intake,
      BiFunction<Peer, Metadata, Optional<String>> logins) {
    methods = Routes.of(services);
    this.probes = probes;
    this.intake = intake;
    this.logins = logins;
  }

  /** Whose share of the limits a call takes. */
  Object identity(Peer peer, InetAddress caller, Metadata headers) {
    return logins.apply(peer, headers).map(Object.class::cast).orElse(caller);
  }

  synchronized CompletableFuture<InetSocketAddress> address() {
    if (vertx == null && !address.isDone()) {
      InetAddress loopback = InetAddress.getLoopbackAddress();
      FileSystemOptions noFiles =
          new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false);
      vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setFileSystemOptions(noFiles));
      vertx
          .createHttpServer(
              new HttpServerOptions()
                  .setHttp2ClearTextEnabled(false)
                  .setHandle100ContinueAutomatically(true))
          .connectionHandler(connection -> connection.exceptionHandler(failure -> {}))
          .requestHandler(this::handle)
          .listen(0, loopback.getHostAddress())
          .onSuccess(
              server -> address.complete(new InetSocketAddress(loopback, server.actualPort())))
          .onFailure(failure -> LOG.warn("The HTTP interface could not start", failure))
          .onFailure(address::completeExceptionally);
    }
    return address;
  }

  /** Admits the requests from this address, until the returned action runs. */
  Runnable admit(InetSocketAddress relay, Source source) {
    String key = relay.getAddress().getHostAddress() + ":" + relay.getPort();
    relays.put(key, source);
    return () -> relays.remove(key, source);
  }

  private void handle(HttpServerRequest request) {
    Source source =
        relays.get(request.remoteAddress().hostAddress() + ":" + request.remoteAddress().port());
    if (source == null) {
      request.connection().close();
      return;
    } else if (request.response().writeQueueFull()) {
      source.disconnect.run(); // it sends requests without reading the answers
      return;
    }
    ServerMethodDefinition<?, ?> method = methods.get(request.path());
    HttpRefusal refusal =
        HttpRefusal.of(request.method().name(), request.headers()::getAll, method != null)
            .orElse(null);
    if (refusal != null) {
      request.response().putHeader("Connection", "close");
      send(request, refusal.status(), TEXT, refusal.detail() + "\n");
      request.connection().close();
    } else if (method == null) {
      probe(request);
    } else if (!request.method().equals(HttpMethod.POST)) {
      refuseMethod(request, "POST");
    } else if (request.headers().contains("Origin")) {
      // Any page that a browser on this machine shows could otherwise write to the store.
      send(request, 403, TEXT, "Requests from web pages are refused\n");
    } else {
      JsonCall.start(method, request, this, source);
    }
  }

  private void probe(HttpServerRequest request) {
    String path = String.valueOf(request.path());
    if (!Set.of("/version", "/metrics", "/health").contains(path) && !Checks.serves(path)) {
      send(request, 404, TEXT, "Not Found\n");
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      refuseMethod(request, "GET, HEAD");
    } else if (path.equals("/version")) {
      JsonObject versions =
          new JsonObject().put("etcdserver", probes.version()).put("etcdcluster", probes.version());
      send(request, 200, "application/json", versions.encode());
    } else if (path.equals("/metrics")) {
      send(request, 200, "text/plain; version=0.0.4; charset=utf-8", probes.metrics());
    } else if (path.equals("/health")) {
      health(request);
    } else {
      check(request, path);
    }
  }

  private void health(HttpServerRequest request) {
    List<String> query = query(request);
    CompletableFuture<String> trouble =
        query.contains("serializable=true")
            ? CompletableFuture.completedFuture("")
            : probes.trouble(!query.contains("exclude=NOSPACE"));
    trouble.thenAccept(reason -> {
      JsonObject json =
          new JsonObject().put("health", String.valueOf(reason.isEmpty())).put("reason", reason);
      send(request, reason.isEmpty() ? 200 : 503, TEXT, json.encode());
    });
  }

  private void check(HttpServerRequest request, String path) {
    Checks checks = new Checks(path, query(request));
    (checks.asksTheGroup() ? probes.trouble(false) : CompletableFuture.completedFuture(""))
        .thenAccept(
            reason -> send(request, reason.isEmpty() ? 200 : 503, TEXT, checks.report(reason)));
  }

  private static List<String> query(HttpServerRequest request) {
    return List.of(Objects.requireNonNullElse(request.query(), "").split("&"));
  }

  private static void refuseMethod(HttpServerRequest request, String allowed) {
    request.response().putHeader("Allow", allowed);
    send(request, 405, TEXT, "Method Not Allowed\n");
  }

  private static void send(HttpServerRequest request, int status, String type, String body) {
    request.response().setStatusCode(status).putHeader("Content-Type", type).end(body);
  }

  @Override
  public synchronized void close() {
    address.cancel(false);
    if (vertx != null) {
      vertx
          .close()
          .toCompletionStage()
          .toCompletableFuture()
          .orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
          .exceptionally(failure -> null)
          .join();
    }
  }
}
