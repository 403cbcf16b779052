package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.capacity.Capacity;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Takes each request through the guards and bounds to its route. For the event loop only. */
@NullMarked
final class Dispatcher {
  private static final long BODY_MILLIS = 30_000;
  private static final long DRAIN_MILLIS = 3_000;

  /** As long as Retry-After says. */
  private static final long REST_MILLIS = 1_000;

  private static final int LONG_BODY_BYTES = 8 << 10;
  private static final String BODY_MEMORY = "memory for bodies";
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /** Whoever has one token. */
  private record Caller(Access access, List<Route> routes) {}

  private final Context loop;
  private final Bounds bounds;
  private final List<Caller> callers = new ArrayList<>();
  private final User.@Nullable Tokens users;
  private final Connections connections;
  private final Streams streams;
  private final Executor workers;
  private final WebServer.Listener listener;
  private final IdempotencyKeys keys;
  private final Capacity checks;
  private final Capacity calls;
  private final Capacity bodies;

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
    keys = new IdempotencyKeys(bounds.bufferedBytes(), System::nanoTime);
    checks = new Capacity("checks", bounds.calls());
    calls = new Capacity("calls", bounds.calls());
    bodies = new Capacity("requests", bounds.bufferedBytes());
    routesByToken.forEach(
        (token, routes) -> callers.add(new Caller(access.withToken(token), List.copyOf(routes))));
  }

  List<Capacity> capacities() {
    return Stream.concat(
            connections.entrance.capacities().stream(),
            Stream.of(checks, calls, bodies, connections.unread, streams.places, keys.memory))
        .toList();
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
        route.spec.keyedBy == null ? join(head, call.body()) : route.spec.keyedBy.apply(call, key);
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
    private final List<Capacity.Claim> claims = new ArrayList<>(2);
    private @Nullable User user;

    /** Whose share of the limits it takes: its address, until it has shown a token. */
    private String identity;

    private String name = "none";
    private Trace trace = Trace.NONE;
    private int size;
    private long announced;
    private long timer = -1;
    private boolean isStream;
    private boolean isMisunderstood;
    private boolean isChecking;
    private boolean isCalling;
    private boolean isOver;

    Exchange(HttpServerRequest request) {
      this.request = request;
      identity = request.connection().remoteAddress().hostAddress();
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
      Capacity.Claim place = checks.claim(identity);
      if (!place.resize(1)) {
        throw Problem.full("checks of callers");
      }
      CompletableFuture<T> result = completedFuture(check).thenCompose(Supplier::get);
      isChecking = true;
      request.pause();
      result.whenComplete((value, failure) ->
          loop.runOnContext(now -> {
            place.close();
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

    /** Keeps the idempotency keys and the shares of users apart. */
    private String scope() {
      return user == null ? "" : user.scope();
    }

    private void receive(Route route, Map<String, String> variables) {
      if (!route.spec.isOpen) {
        identity = (route.spec.isProbe ? name : "") + "\n" + caller.access.token() + scope();
        connections.admit(request.connection(), identity);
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
      announced = length == null ? 0 : Long.parseLong(length.strip());
      requireSize(announced, most);
      reserve(claim(calls), 1, "calls in flight");
      Capacity.Claim memory = claim(bodies);
      reserve(memory, announced, BODY_MEMORY);
      if (request.headers().contains("Expect", "100-continue", true)) {
        request.response().writeContinue();
      }
      timer = loop.owner().setTimer(BODY_MILLIS, id -> endSlowBody());
      request.handler(part -> guarded(() -> add(part, most, memory)));
      request.exceptionHandler(e ->
          guarded(() -> {
            throw Problem.badRequest("The body is cut off or malformed.");
          }));
      request.endHandler(end -> guarded(() -> call(route, variables, query)));
    }

    private Capacity.Claim claim(Capacity capacity) {
      Capacity.Claim claim = capacity.claim(identity, this::endSlowBody);
      claims.add(claim);
      claim.awaitCaller(true);
      return claim;
    }

    private void reserve(Capacity.Claim claim, long size, String what) {
      if (!claim.resize(size)) {
        throw Problem.full(what);
      }
    }

    private void endSlowBody() {
      guarded(() -> {
        throw Problem.notExecuted(408, "slow-body", "The body did not arrive in time.");
      });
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

    /** A chunked body announces no length, so it counts as it arrives. */
    private void add(Buffer part, int most, Capacity.Claim memory) {
      requireSize((long) size + part.length(), most);
      reserve(memory, Math.max(announced, (long) size + part.length()), BODY_MEMORY);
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
      claims.forEach(claim -> claim.awaitCaller(false));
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
      if (!route.spec.isOpen && !route.spec.isProbe) {
        trace = listener.trace(route.spec.method, request::getHeader);
      }
      CompletableFuture<Response> result =
          (family == null ? completedFuture(route) : family.select(call).thenApply(this::named))
              .thenCompose(chosen ->
                  key == null || chosen.spec.isReadOnly
                      ? start(chosen, call)
                      : keys.once(
                          identity,
                          groupKey(chosen, scope() + IdempotencyKeys.keyOf(key)),
                          meaning(chosen, scope() + IdempotencyKeys.keyOf(key), head, call),
                          keyed -> start(chosen, call.with(keyed))))
              .exceptionally(failure -> unstarted(failure, key != null));
      isCalling = true;
      result.thenAccept(response -> loop.runOnContext(now -> send(response)));
    }

    private Route named(Route chosen) {
      name = chosen.name();
      return chosen;
    }

    private CompletableFuture<Response> start(Route route, Request call) {
      CompletableFuture<Request> given = completedFuture(call);
      return (route.blocks
              ? given.thenComposeAsync(waited -> unlessGone(route, waited), workers)
              : given.thenCompose(now -> runHandler(route, now)))
          .exceptionally(
              failure -> call.explain(Problem.of(failure, route.spec.isReadOnly)).response());
    }

    private CompletableFuture<Response> unlessGone(Route route, Request call) {
      if (request.response().closed()) {
        // A repetition that has joined this call by its key gets this too, and tries again.
        throw Problem.busy("The call's first caller left while it waited for a thread.");
      }
      return runHandler(route, call);
    }

    private CompletableFuture<Response> runHandler(Route route, Request call) {
      return trace.within(() -> route.handler.apply(call));
    }

    void send(Response response) {
      Capacity.Claim stream = response.events == null ? null : streams.open(identity);
      if (response.events != null && stream == null) {
        send(Problem.full("event streams").response());
        return;
      }
      isOver = true;
      claims.forEach(Capacity.Claim::close);
      parts.clear();
      loop.owner().cancelTimer(timer);
      listener.answered(name, response.status, System.nanoTime() - began);
      trace.end(name, response.status);
      if (stream != null && (isHead() || request.response().closed())) {
        stream.close();
      }
      write(isStream && response.asksForRetry() ? response.asEndedStream() : response, stream);
    }

    private void write(Response response, Capacity.@Nullable Claim stream) {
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
      if (response.events != null && stream != null && !isHead()) {
        Subscriber subscriber = new Subscriber(loop, request, streams::unreadBytes, stream::close);
        response.events.accept(subscriber);
        if (user != null) {
          subscriber.expireAt(user.expiry());
        }
        return;
      }
      if (!isCalling) {
        drain();
      }
      if (response.status == 429 && Math.max(announced, size) > LONG_BODY_BYTES) {
        // Reading the bodies of callers that repeat at once would take the time of all others.
        Connections.rest(request.connection(), loop.owner(), REST_MILLIS);
      }
      connections.sending(
          request.connection(),
          identity,
          response.body.length,
          out.end(Buffer.buffer(response.body)));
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
