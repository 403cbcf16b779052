package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.network.HttpRefusal;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Takes each request through the guards and bounds to its route. For the event loop only. */
@NullMarked
final class Dispatcher {
  private static final long BODY_MILLIS = 30_000;
  private static final long DRAIN_MILLIS = 2_000;
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /** Whoever has one token. */
  private record Caller(Access access, List<Route> routes, IdempotencyKeys keys) {}

  private final Context loop;
  private final Bounds bounds;
  private final List<Caller> callers = new ArrayList<>();
  private final User.@Nullable Tokens users;
  private final Connections connections;
  private final Streams streams;
  private final Executor workers;
  private final WebServer.Listener listener;

  private long buffered;
  private int calls;
  private int checks;

  Dispatcher(
      Context loop,
      Access access,
      Bounds bounds,
      Map<String, List<Route>> routesByToken,
      User.@Nullable Tokens users,
      Connections connections,
      Executor workers,
      WebServer.Listener listener) {
    this.loop = loop;
    this.bounds = bounds;
    this.users = users;
    streams = new Streams(bounds);
    this.connections = connections;
    this.workers = workers;
    this.listener = listener;
    routesByToken.forEach(
        (token, routes) ->
            callers.add(
                new Caller(
                    access.withToken(token),
                    List.copyOf(routes),
                    new IdempotencyKeys(
                        bounds.bufferedBytes() / routesByToken.size(), System::nanoTime))));
  }

  void handle(HttpServerRequest request) {
    if (request.response().writeQueueFull()) {
      // It sends requests without reading the answers.
      Connections.abort(request.connection());
      return;
    }
    Exchange exchange = new Exchange(request);
    exchange.guarded(exchange::admit);
  }

  void handleInvalid(HttpServerRequest request) {
    Throwable cause = request.decoderResult().cause();
    Problem problem =
        cause instanceof TooLongHttpLineException
            ? Problem.notExecuted(414, "too-large", "The URL is too long.")
            : cause instanceof TooLongHttpHeaderException
                ? Problem.notExecuted(431, "too-large", "The headers are too large.")
                : Problem.badRequest("The request is not valid HTTP/1.1.");
    new Exchange(request).send(problem.response().withHeader("Connection", "close"));
    request.connection().close();
  }

  private static Response unstarted(Throwable failure, boolean hasKey) {
    Problem problem = Problem.of(failure, true);
    return (hasKey ? problem.ofKeyedRequest() : problem).response();
  }

  /**
   * A caller may have made the key from the body, so the group gets a confidential one as a hash.
   */
  private static String groupKey(Route route, String key) {
    return route.spec.keyedHash == null
        ? key
        : HexFormat.of().formatHex(route.spec.keyedHash.apply(key.getBytes(UTF_8)));
  }

  private static byte[] meaning(Route route, String key, String head, Request call) {
    byte[] plain =
        route.spec.keyedBy == null ? join(head, call.body()) : route.spec.keyedBy.apply(call);
    // With the key in it, the hash does not show that two requests have the same body.
    return route.spec.keyedHash == null ? plain : route.spec.keyedHash.apply(join(key, plain));
  }

  private static InetSocketAddress literal(SocketAddress address) {
    return new InetSocketAddress(address.hostAddress(), address.port());
  }

  private static byte[] join(String head, byte[] body) {
    byte[] line = (head + "\n").getBytes(UTF_8);
    return ByteBuffer.allocate(line.length + body.length).put(line).put(body).array();
  }

  /** One request, from its head to its response. */
  private final class Exchange {
    private final HttpServerRequest request;
    private final Caller caller;
    private final long began = System.nanoTime();
    private final List<byte[]> parts = new ArrayList<>();
    private @Nullable User user;
    private String name = "none";
    private int size;
    private long timer = -1;
    private boolean isStream;
    private boolean isMisunderstood;
    private boolean isChecking;
    private boolean isCalling;
    private boolean isOver;

    Exchange(HttpServerRequest request) {
      this.request = request;
      caller =
          callers.size() == 1
              ? callers.get(0)
              : callers.stream()
                  .filter(each -> each.access.isToken(request.getHeader("Authorization")))
                  .findFirst()
                  .orElse(callers.get(0));
    }

    /** Runs a step that comes before the call, unless the request is answered. */
    void guarded(Runnable step) {
      try {
        if (!isOver && !isCalling) {
          step.run();
        }
      } catch (RuntimeException e) {
        send(unstarted(e, request.headers().contains(IdempotencyKeys.HEADER)));
      }
    }

    /** Goes on with the result of a check that takes time. The body waits unread meanwhile. */
    private <T> void after(Supplier<CompletableFuture<T>> check, Consumer<T> next) {
      if (checks >= bounds.calls()) {
        throw Problem.busy(checks + " callers wait to be checked, which is the limit.");
      }
      CompletableFuture<T> result = check.get();
      checks++;
      isChecking = true;
      request.pause();
      result.whenComplete(
          (value, failure) ->
              loop.runOnContext(
                  now -> {
                    checks--;
                    isChecking = false;
                    guarded(() -> next.accept(result.join()));
                    if (!isChecking) {
                      request.resume();
                    }
                  }));
    }

    void admit() {
      if (caller.access.unixUsers().isEmpty()) {
        begin();
        return;
      }
      after(
          () ->
              UnixUsers.of(
                  literal(request.connection().remoteAddress()),
                  literal(request.connection().localAddress())),
          found -> {
            caller.access.checkUnixUser(found);
            begin();
          });
    }

    private void begin() {
      caller.access.checkSource(request.headers().getAll("Host"), request.getHeader("Origin"));
      String[] path = Objects.requireNonNullElse(request.path(), "").split("/", -1);
      Set<String> methods = new TreeSet<>();
      String method = isHead() ? "GET" : request.method().name();
      for (Route route : caller.routes) {
        Map<String, String> variables = route.match(path);
        if (variables != null && route.spec.method.equals(method)) {
          authenticate(route, () -> receive(route, variables));
          return;
        } else if (variables != null) {
          methods.add(route.spec.method);
        }
      }
      connections.requireRoom(request.connection());
      if (methods.isEmpty()) {
        throw Problem.notExecuted(
            404, "unknown-route", "There is no route " + request.path() + ".");
      }
      String allowed = String.join(", ", methods);
      send(
          Problem.notExecuted(405, "wrong-method", "This route takes " + allowed + ".")
              .response()
              .withHeader("Allow", allowed));
    }

    private boolean isHead() {
      return request.method().name().equals("HEAD");
    }

    private void authenticate(Route route, Runnable next) {
      name = route.name();
      isStream = route.isStream() && !isHead();
      connections.requireRoom(request.connection());
      String authorization = request.getHeader("Authorization");
      if (route.spec.isOpen || caller.access.isToken(authorization)) {
        next.run();
        return;
      }
      String token = Access.bearerToken(authorization);
      User.Tokens issuer = users;
      if (issuer == null) {
        throw Problem.notExecuted(401, "wrong-token", "The bearer token is not this server's.");
      }
      after(
          () -> issuer.check(token),
          found -> {
            user = found;
            next.run();
          });
    }

    /** Keeps the idempotency keys and the streams of users apart. */
    private String scope() {
      return user == null ? "" : user.scope();
    }

    private String streamOwner() {
      return caller.access.token() + scope();
    }

    private void receive(Route route, Map<String, String> variables) {
      if (!route.spec.isOpen) {
        connections.authenticated(request.connection());
      }
      requireUnderstood(route);
      Map<String, String> query = Request.parseQuery(request.query(), route);
      Route.Content body = route.spec.body;
      String type = Objects.requireNonNullElse(request.getHeader("Content-Type"), "");
      if (body != null
          && body.mediaType().equals(Route.JSON)
          && !type.split(";", 2)[0].strip().equalsIgnoreCase(Route.JSON)) {
        throw Problem.notExecuted(
            415, "wrong-content-type", "Send the body with 'Content-Type: application/json'.");
      }
      int most = body == null ? 0 : bounds.bodyBytes();
      String length = request.getHeader("Content-Length");
      requireSize(length == null ? 0 : Long.parseLong(length.strip()), most);
      if (request.headers().contains("Expect", "100-continue", true)) {
        request.response().writeContinue();
      }
      timer =
          loop.owner()
              .setTimer(
                  BODY_MILLIS,
                  id ->
                      guarded(
                          () -> {
                            throw Problem.notExecuted(
                                408,
                                "slow-body",
                                "The body did not arrive within " + BODY_MILLIS / 1000 + " s.");
                          }));
      request.handler(part -> guarded(() -> add(part, most)));
      request.exceptionHandler(
          e ->
              guarded(
                  () -> {
                    throw Problem.badRequest("The body is cut off or malformed.");
                  }));
      request.endHandler(end -> guarded(() -> call(route, variables, query)));
    }

    private void requireUnderstood(Route route) {
      Route.Content body = route.spec.body;
      HttpRefusal refusal =
          HttpRefusal.of(
                  request.method().name(),
                  header -> route.describes(header) ? List.of() : request.headers().getAll(header),
                  body != null && body.mediaType().equals(Route.JSON))
              .orElse(null);
      if (refusal != null) {
        isMisunderstood = true;
        throw Problem.notExecuted(refusal.status(), refusal.code(), refusal.detail());
      } else if (request.headers().getAll(IdempotencyKeys.HEADER).size() > 1) {
        throw Problem.badRequest("The header " + IdempotencyKeys.HEADER + " is given twice.");
      }
    }

    private void requireSize(long bytes, int most) {
      if (bytes > most) {
        throw Problem.notExecuted(
            413,
            "too-large",
            most == 0
                ? "This route takes no body."
                : "A body may have at most " + most + " bytes.");
      }
    }

    /** Bytes count as they arrive, so a caller cannot reserve memory by announcing them. */
    private void add(Buffer part, int most) {
      requireSize((long) size + part.length(), most);
      if (buffered + part.length() > bounds.bufferedBytes()) {
        throw Problem.busy("The bodies of the calls in flight fill the server's memory for them.");
      }
      buffered += part.length();
      size += part.length();
      parts.add(part.getBytes());
      if (parts.size() > 1024) {
        // Tiny parts would cost more than their bytes.
        parts.add(takeParts());
      }
    }

    private byte[] takeParts() {
      ByteBuffer all = ByteBuffer.allocate(size);
      parts.forEach(all::put);
      parts.clear();
      return all.array();
    }

    private void call(Route route, Map<String, String> variables, Map<String, String> query) {
      loop.owner().cancelTimer(timer);
      if (calls >= bounds.calls()) {
        throw Problem.busy(bounds.calls() + " calls are in flight, which is the limit.");
      }
      Map<String, String> headers = new TreeMap<>();
      for (Route.Parameter each : route.spec.parameters) {
        if (each.place().equals("header") && request.headers().contains(each.name())) {
          headers.put(each.name(), String.join(", ", request.headers().getAll(each.name())));
        }
      }
      Request call = new Request(variables, query, headers, takeParts(), user, null);
      String key = request.getHeader(IdempotencyKeys.HEADER);
      String head = name + " " + request.uri() + " " + headers;
      Route.Family family = route.spec.family;
      CompletableFuture<Response> result =
          (family == null ? completedFuture(route) : family.select(call))
              .thenCompose(
                  chosen ->
                      key == null || chosen.spec.isReadOnly
                          ? start(chosen, call)
                          : caller.keys.once(
                              groupKey(chosen, scope() + IdempotencyKeys.keyOf(key)),
                              meaning(chosen, scope() + IdempotencyKeys.keyOf(key), head, call),
                              keyed -> start(chosen, call.with(keyed))))
              .exceptionally(failure -> unstarted(failure, key != null));
      isCalling = true;
      calls++;
      result.thenAccept(
          response ->
              loop.runOnContext(
                  now -> {
                    calls--;
                    send(response);
                  }));
    }

    private CompletableFuture<Response> start(Route route, Request call) {
      CompletableFuture<Request> given = completedFuture(call);
      return (route.blocks
              ? given.thenComposeAsync(route.handler, workers)
              : given.thenCompose(route.handler))
          .exceptionally(
              failure -> call.explain(Problem.of(failure, route.spec.isReadOnly)).response());
    }

    void send(Response response) {
      Optional<Problem> refusal =
          response.events == null ? Optional.empty() : streams.refusal(streamOwner());
      if (refusal.isPresent()) {
        send(refusal.get().response());
        return;
      }
      isOver = true;
      buffered -= size;
      parts.clear();
      loop.owner().cancelTimer(timer);
      listener.answered(name, response.status, System.nanoTime() - began);
      write(isStream && response.asksForRetry() ? response.asEndedStream() : response);
    }

    private void write(Response response) {
      HttpServerResponse out = request.response();
      if (out.closed()) {
        return;
      }
      out.setStatusCode(response.status)
          .putHeader("Cache-Control", "no-store")
          .putHeader("X-Content-Type-Options", "nosniff");
      response.headers.forEach(out::putHeader);
      if (response.headers.getOrDefault("Content-Type", "").startsWith("text/html")) {
        out.putHeader("Content-Security-Policy", POLICY);
      }
      if (response.events != null && !isHead()) {
        Subscriber subscriber =
            new Subscriber(loop, request, streams::unreadBytes, streams.add(streamOwner()));
        response.events.accept(subscriber);
        if (user != null) {
          subscriber.expireAt(user.expiry());
        }
        return;
      }
      if (!isCalling) {
        drain();
      }
      connections.sending(
          request.connection(), response.body.length, out.end(Buffer.buffer(response.body)));
      if (isMisunderstood && request.headers().contains("Transfer-Encoding")) {
        request.connection().close(); // the end of its body is unknown
      }
    }

    /**
     * Closing at once would reset the connection before a caller that is still sending has read the
     * refusal.
     */
    private void drain() {
      if (isMisunderstood || request.headers().contains("Expect")) {
        request.response().putHeader("Connection", "close");
      }
      if (!request.isEnded()) {
        long closing =
            loop.owner().setTimer(DRAIN_MILLIS, id -> Connections.abort(request.connection()));
        request.endHandler(end -> loop.owner().cancelTimer(closing));
      }
    }
  }
}
