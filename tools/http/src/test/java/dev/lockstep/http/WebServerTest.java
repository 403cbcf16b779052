package dev.lockstep.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.api.InvocationException;
import dev.lockstep.capacity.Capacity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WebServerTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String HEAD = "Host: localhost\r\nAuthorization: Bearer " + TOKEN + "\r\n";
  private static final String JSON = "Content-Type: application/json\r\n";

  record Sum(List<Long> terms, @Field(value = "A remark.", optional = true) String remark) {}

  private final List<Socket> sockets = new ArrayList<>();
  private final BlockingQueue<CompletableFuture<Response>> held = new LinkedBlockingQueue<>();
  private final EventStream events = new EventStream();
  private WebServer server;

  @BeforeEach
  void start() throws IOException {
    List<Route> routes =
        List.of(
            Route.post("/sum", "sum", "")
                .accepts(Sum.class)
                .blocking(call ->
                    Response.text(
                        "" + call.json(Sum.class).terms().stream().mapToLong(term -> term).sum())),
            Route.post("/hold", "hold", "").accepts(byte[].class).async(call -> hold()),
            Route.get("/read", "read", "").async(call -> hold()),
            Route.get("/echo/{text}", "echo", "")
                .restOfPath("text", "")
                .async(call -> completedFuture(Response.bytes(call.pathBytes("text")))),
            Route.get("/name/{text}", "name", "")
                .path("text", "")
                .async(call -> completedFuture(Response.text(call.path("text")))),
            Route.get("/follow", "follow", "")
                .returnsText("text/event-stream")
                .async(call -> hold()),
            Route.get("/events", "events", "")
                .returnsText("text/event-stream")
                .async(call -> completedFuture(Response.events(events))));
    server =
        WebServer.start(
            Access.loopback(0, TOKEN),
            new Bounds(1000, 1500, 100, 100, 1),
            routes,
            (route, status, nanos) -> {});
  }

  private CompletableFuture<Response> hold() {
    CompletableFuture<Response> result = new CompletableFuture<>();
    held.add(result);
    return result;
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
  }

  private Socket send(String request) throws IOException {
    Socket socket = new Socket("127.0.0.1", server.address().getPort());
    sockets.add(socket);
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    return socket;
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\n" + HEAD + "\r\n";
  }

  private static String post(String path, String headers, String body) {
    return "POST "
        + path
        + " HTTP/1.1\r\n"
        + HEAD
        + headers
        + "Content-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  private static String readUntil(Socket socket, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (!text.toString().endsWith(end)) {
      int next = socket.getInputStream().read();
      assertThat(next).as("more after " + text).isNotNegative();
      text.append((char) next);
    }
    return text.toString();
  }

  private static String response(Socket socket) throws IOException {
    String head = readUntil(socket, "\r\n\r\n");
    Matcher length = Pattern.compile("content-length: (\\d+)").matcher(head);
    return head
        + new String(
            socket
                .getInputStream()
                .readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0),
            ISO_8859_1);
  }

  private String ask(String request) throws IOException {
    try (Socket socket = send(request)) {
      return response(socket);
    }
  }

  private void assertRefused(String request, int status, String words) throws IOException {
    assertThat(ask(request))
        .contains(
            " " + status + " ", "application/problem+json", words, "\"outcome\":\"not_executed\"")
        .doesNotContain("Exception", "java.", "jackson");
  }

  @Test
  void aServerWithSeveralTokensJudgesTheSourceAsOneWithAToken() throws IOException {
    server.close();
    server =
        WebServer.start(
            Access.loopback(0, ""),
            new Bounds(1000, 1500, 8, 3, 1),
            Map.of(TOKEN, List.of()),
            null,
            (route, status, nanos) -> {});
    assertThat(ask(get("/none").replace("localhost", "localhost\r\nOrigin: http://localhost")))
        .contains(" 404 ");
  }

  @Test
  void aServerForSomeUnixUsersRefusesTheOthers() throws IOException {
    for (Set<Integer> users : List.of(Set.of(-2), UnixUsers.owning(Path.of("/proc/self")))) {
      server.close();
      server =
          WebServer.start(
              Access.loopback(0, "").onlyFor(users),
              new Bounds(1000, 1500, 8, 3, 1),
              List.of(
                  Route.post("/echo", "echo", "")
                      .open()
                      .accepts(byte[].class)
                      .blocking(call -> Response.bytes(call.body()))),
              (route, status, nanos) -> {});
      assertThat(ask(post("/echo", "", "hello")))
          .contains(users.contains(-2) ? "foreign-user" : "hello");
    }
  }

  @Test
  void badRequestsGetOneClearError() throws IOException {
    assertThat(ask(post("/sum", JSON, "{\"terms\":[1,2]}"))).endsWith("\r\n3");
    assertRefused(post("/sum", JSON, "{\"terms\":[1,"), 400, "line 1");
    assertRefused(post("/sum", JSON, "[".repeat(900)), 400, "too deep");
    assertRefused(post("/sum", JSON, ""), 400, "must be a JSON object");
    assertRefused(post("/sum", JSON, "{}"), 400, "'terms' is missing");
    assertRefused(post("/sum", JSON, "{\"terms\":[null]}"), 400, "must not be null");
    assertRefused(post("/sum", JSON, "{\"terms\":{}}"), 400, "wrong type");
    assertRefused(post("/sum", JSON, "{\"terms\":[],\"x\":1}"), 400, "no field 'x'");
    assertRefused(post("/sum", "Content-Type: text/plain\r\n", "{}"), 415, "application/json");
    assertRefused(get("/nowhere"), 404, "unknown-route");
    assertRefused(get("/sum"), 405, "Allow: POST");
    assertRefused(get("/echo/a?x=1"), 400, "no query parameter 'x'");
    assertRefused(get("/echo/%4"), 400, "%25");
    assertRefused(get("/" + "a".repeat(30_000)), 414, "too-large");
    assertRefused(post("/hold", "X: " + "a".repeat(9_000) + "\r\n", ""), 431, "too-large");
    assertRefused("nonsense\r\n\r\n", 400, "not valid HTTP");
    assertRefused(post("/hold", "", "a".repeat(1001)), 413, "at most 1000 bytes");
    assertRefused(
        "POST /hold HTTP/1.1\r\n" + HEAD + "Content-Length: 99999999999\r\n\r\n", 413, "too-large");
    assertRefused(
        "POST /hold HTTP/1.1\r\n"
            + HEAD
            + "Transfer-Encoding: chunked\r\n\r\n400\r\n"
            + "a".repeat(1024),
        413,
        "too-large");
    assertThat(held).isEmpty();
  }

  @Test
  void onlyLocalCallersWithTheTokenAreServed() throws IOException {
    String good = get("/echo/a/../%2F%00%ff");
    assertThat(ask(good)).endsWith("\r\na/..//\0\u00ff");
    assertThat(ask(good.replace("localhost", "127.0.0.1:1\r\nOrigin: http://127.0.0.1:1")))
        .contains(" 200 ");
    assertRefused(good.replace("Authorization", "X"), 401, "missing-token");
    assertRefused(good.replace(TOKEN, TOKEN + "0"), 401, "wrong-token");
    assertRefused(good.replace("localhost", "localhost.example.org"), 403, "foreign-host");
    assertRefused(
        good.replace("localhost", "localhost\r\nOrigin: http://example.org"),
        403,
        "foreign-origin");
    assertRefused(
        good.replace("localhost", "localhost\r\nOrigin: http://localhost:1"),
        403,
        "foreign-origin");
    assertRefused(good.replace("localhost", "localhost\r\nOrigin: null"), 403, "foreign-origin");
    assertThatThrownBy(() -> new Access(new InetSocketAddress(0), TOKEN, List.of(), "", null))
        .hasMessageContaining("needs TLS");
  }

  @Test
  void statusesThatProxiesRetryMeanNotExecuted() throws Exception {
    Map<InvocationException.Outcome, String> expected =
        Map.of(
            InvocationException.Outcome.NOT_EXECUTED,
            "503 not_executed true",
            InvocationException.Outcome.BUSY,
            "429 not_executed true",
            InvocationException.Outcome.REFUSED,
            "422 not_executed true",
            InvocationException.Outcome.EXECUTED,
            "500 executed false",
            InvocationException.Outcome.MAY_EXECUTE,
            "500 may_execute false",
            InvocationException.Outcome.MAY_HAVE_EXECUTED,
            "500 may_have_executed false");
    for (InvocationException.Outcome outcome : InvocationException.Outcome.values()) {
      assertThat(failed(post("/hold", "", ""), new InvocationException(outcome, "why")))
          .isEqualTo(expected.get(outcome));
    }
    assertThat(failed(post("/hold", "", ""), new IllegalStateException()))
        .isEqualTo("500 may_execute false");
    assertThat(
            failed(
                get("/read"),
                new InvocationException(InvocationException.Outcome.MAY_EXECUTE, "why")))
        .isEqualTo("503 not_executed true");
  }

  private String failed(String request, RuntimeException failure) throws Exception {
    try (Socket socket = send(request)) {
      held.take().completeExceptionally(failure);
      JsonNode problem = new ObjectMapper().readTree(response(socket).split("\r\n\r\n")[1]);
      return problem.get("status")
          + " "
          + problem.get("outcome").asText()
          + " "
          + problem.get("retrySafe");
    }
  }

  @Test
  void aKeyReturnsTheFirstResultAlsoInFlight() throws Exception {
    String request = post("/hold", "Idempotency-Key: k\r\n", "a");
    assertThat(failed(request, new InvocationException(InvocationException.Outcome.BUSY, "why")))
        .startsWith("429");
    Socket first = send(request);
    CompletableFuture<Response> call = held.take();
    first.close();
    Socket second = send(request);
    assertRefused(post("/hold", "Idempotency-Key: k\r\n", "b"), 422, "key-reused");
    call.complete(Response.text("once"));
    assertThat(response(second)).contains("Idempotent-Replayed: true").endsWith("once");
    assertThat(ask(request)).endsWith("once");
    assertThat(held).isEmpty();
  }

  @Test
  void fullMemoryRefusesNewKeysUntilOldOnesExpire() {
    AtomicLong now = new AtomicLong();
    AtomicInteger calls = new AtomicInteger();
    IdempotencyKeys keys = new IdempotencyKeys(700, now::get);
    Consumer<String> call =
        key ->
            keys.once(
                "ann",
                key,
                new byte[0],
                keyed -> completedFuture(Response.text("" + calls.incrementAndGet())));
    call.accept("a");
    now.set(IdempotencyKeys.KEPT.toNanos() - 1);
    assertThatThrownBy(() -> call.accept("b")).hasMessageContaining("idempotency keys");
    call.accept("a");
    assertThat(calls).hasValue(1);
    now.incrementAndGet();
    call.accept("b");
    assertThat(calls).hasValue(2);
  }

  private void serveTwoTokens(Bounds bounds) throws IOException {
    server.close();
    List<Route> routes =
        List.of(
            Route.post("/hold", "hold", "").accepts(byte[].class).async(call -> hold()),
            Route.get("/quick", "quick", "").async(call -> completedFuture(Response.empty())),
            Route.get("/block", "block", "").blocking(call -> hold().join()),
            Route.get("/probe", "probe", "")
                .probe()
                .async(call -> completedFuture(Response.empty())));
    server =
        WebServer.start(
            Access.loopback(0, ""),
            bounds,
            Map.of(TOKEN, routes, "other", routes),
            null,
            (route, status, nanos) -> {});
  }

  private void awaitUse(String limit, long used) throws InterruptedException {
    Capacity capacity =
        server.capacities().stream().filter(each -> each.name().equals(limit)).findAny().get();
    while (capacity.used() != used) {
      Thread.sleep(1);
    }
  }

  @Test
  void aBodyIsRefusedBeforeItIsSentAndAnotherTokenStillFindsRoom() throws Exception {
    serveTwoTokens(new Bounds(1000, 4000, 100, 100, 1));
    String head = "POST /hold HTTP/1.1\r\n" + HEAD + "Content-Length: 1000\r\n\r\n";
    List<Socket> uploads = List.of(send(head), send(head), send(head));
    awaitUse("requests", 3000);
    assertThat(ask(head)).contains(" 429 ", "Retry-After: 1", "memory for bodies");
    assertRefused(
        head.replace("Content-Length: 1000", "Transfer-Encoding: chunked")
            + "200\r\n"
            + "a".repeat(512),
        429,
        "memory for bodies");
    Socket other = send(post("/hold", "", "a".repeat(1000)).replace(TOKEN, "other"));
    held.take().complete(Response.empty());
    assertThat(response(other)).contains(" 204 ");
    for (Socket upload : uploads) {
      upload.close();
    }
    awaitUse("requests", 0);
    awaitUse("calls", 0);
  }

  @Test
  void aCallerThatRepeatsALongBodyAtOnceIsNotReadBeforeRetryAfter() throws Exception {
    serveTwoTokens(new Bounds(10_000, 100_000, 100, 4, 1));
    String request = post("/hold", "", "a".repeat(9_000));
    Socket socket = send(request);
    long refusedAt = System.nanoTime();
    held.take().completeExceptionally(Problem.busy("full"));
    assertThat(response(socket)).contains(" 429 ");

    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    held.take();

    assertThat(System.nanoTime() - refusedAt).isGreaterThan(900_000_000);
  }

  @Test
  void oneTokenLeavesCallsForOthersAndForProbes() throws Exception {
    serveTwoTokens(new Bounds(1000, 4000, 100, 4, 1));
    for (int i = 0; i < 3; i++) {
      send(post("/hold", "", ""));
      held.take();
    }
    assertRefused(get("/quick"), 429, "calls in flight");
    assertThat(ask(get("/quick").replace(TOKEN, "other"))).contains(" 204 ");
    assertThat(ask(get("/probe"))).contains(" 204 ");
  }

  @Test
  void aCallThatWaitsForAThreadIsDroppedWhenItsCallerLeaves() throws Exception {
    serveTwoTokens(new Bounds(1000, 4000, 200, 200, 1));
    List<CompletableFuture<Response>> running = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      send(get("/block"));
      running.add(held.take());
    }
    Socket impatient = send(get("/block"));
    awaitUse("calls", 65);
    impatient.close();
    awaitUse("connections", 64);
    running.forEach(call -> call.complete(Response.empty()));
    awaitUse("calls", 0);
    assertThat(held).isEmpty();
  }

  @Test
  void connectionsWithoutATokenDisplaceOnlyEachOtherAndOneTokenLeavesRoom() throws Exception {
    serveTwoTokens(new Bounds(1000, 4000, 4, 100, 1));
    for (int i = 0; i < 3; i++) {
      assertThat(response(send(get("/quick")))).contains(" 204 ");
    }
    Socket silent = send("");
    for (int i = 0; i < 4; i++) {
      send("");
    }
    assertThat(silent.getInputStream().read()).isNegative();
    assertRefused(get("/quick"), 429, "open connections");
    assertThat(ask(get("/quick").replace(TOKEN, "other"))).contains(" 204 ");
  }

  @Test
  void anUnreadStreamIsDroppedAndFreesItsPlace() throws Exception {
    Socket listener = send(get("/events"));
    readUntil(listener, ": listening\n\n");
    events.publish("push", Map.of("n", 1));
    assertThat(readUntil(listener, "}\n\n")).endsWith("event: push\ndata: {\"n\":1}\n\n");
    assertRetried(ask(get("/events")), "event streams");
    int sent = 0;
    while (ask(get("/events")).contains("retry: ")) {
      assertThat(sent++).isLessThan(200);
      events.publish("push", "a".repeat(400_000));
    }
  }

  /** An EventSource connects again after the end of a stream, and never after another status. */
  private static void assertRetried(String response, String reason) {
    assertThat(response)
        .startsWith("HTTP/1.1 200")
        .contains("text/event-stream", "retry: ", reason);
  }

  @Test
  void aStreamEndsForAPassingConditionAndIsRefusedForALastingOne() throws Exception {
    Socket early = send(get("/follow"));
    held.take().completeExceptionally(Problem.notExecuted(503, "unavailable", "No\n\nquorum."));
    assertRetried(response(early), "No\\n\\nquorum.");
    Socket late = send(get("/follow"));
    held.take().completeExceptionally(Problem.notExecuted(410, "trimmed", "It is gone."));
    assertThat(response(late)).startsWith("HTTP/1.1 410");
  }

  @Test
  void aRequestThatIsNotUnderstoodWholeIsRefused() throws IOException {
    assertRefused(post("/hold", "Content-Range: bytes 1-1/2\r\n", "a"), 400, "Content-Range");
    assertRefused(
        "POST /hold HTTP/1.1\r\n" + HEAD + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
        501,
        "chunked");
    assertRefused(post("/hold", "Idempotency-Key: a\r\nIdempotency-Key: b\r\n", "a"), 400, "twice");
    assertRefused(
        post("/sum", "Content-Type: application/json; charset=latin1\r\n", "{\"terms\":[]}"),
        415,
        "UTF-8");
    assertRefused(get("/name/%ff"), 400, "UTF-8");
    assertThat(held).isEmpty();
  }

  @Test
  void bytesMayHaveAnyCharset() throws Exception {
    Socket socket = send(post("/hold", "Content-Type: text/plain; charset=latin1\r\n", "a"));
    held.take().complete(Response.empty());
    assertThat(response(socket)).startsWith("HTTP/1.1 204");
  }

  private Socket follow(EventFeed feed) throws Exception {
    Socket listener = send(get("/read"));
    held.take().complete(Response.feed(feed));
    return listener;
  }

  @Test
  void feedKeepsTextAsDataAndFreesItsPlaceWhenItFails() throws Exception {
    CompletableFuture<List<EventFeed.Item>> second = new CompletableFuture<>();
    Iterator<CompletableFuture<List<EventFeed.Item>>> portions =
        List.of(completedFuture(List.of(new EventFeed.Item(7, "a\r\rid: 8"))), second).iterator();
    Socket listener = follow(portions::next);
    assertThat(readUntil(listener, "8\n\n")).endsWith("id: 7\ndata: a\ndata: \ndata: id: 8\n\n");
    assertRetried(ask(get("/events")), "event streams");
    second.completeExceptionally(Problem.badRequest("No\n\nmore."));
    assertThat(readUntil(listener, "}\n\n")).contains("event: problem\ndata: {", "No\\n\\nmore.");
    readUntil(send(get("/events")), ": listening");
  }

  @Test
  void feedIsAskedNoFasterThanItsCallerReads() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    String large = "a".repeat(16 << 20);
    Socket listener =
        follow(() -> completedFuture(List.of(new EventFeed.Item(asked.incrementAndGet(), large))));
    readUntil(listener, "id: 1\n");
    assertThat(ask(get("/echo/a"))).startsWith("HTTP/1.1 200");
    assertThat(asked).hasValue(1);
    listener.getInputStream().skipNBytes(large.length());
    readUntil(listener, "id: 2\n");
  }

  @Test
  void theOldestUnreadResponseIsDroppedForANewerOne() throws Exception {
    int size = 16 << 20;
    List<Socket> readers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      readers.add(send(get("/read")));
      held.take().complete(Response.bytes(new byte[size]));
      readUntil(readers.get(i), "\r\n\r\n");
    }
    assertThat(readers.get(0).getInputStream().readNBytes(size).length).isLessThan(size);
    assertThat(readers.get(1).getInputStream().readNBytes(size).length).isEqualTo(size);
  }

  @Test
  void preconditionThatARouteDoesNotDescribeIsRefused() throws IOException {
    for (String header : List.of("If-Match", "if-none-match", "If", "If-Unmodified-Since")) {
      assertRefused(post("/hold", header + ": *\r\n", "a"), 400, "unsupported-precondition");
    }
    assertRefused(get("/read").replace("Host:", "If-Match: *\r\nHost:"), 400, "If-Match");
    assertThat(held).isEmpty();
  }

  @Test
  void aReadThatAllowsAShorterAnswerGetsTheWhole() throws IOException {
    for (String header : List.of("If-Modified-Since", "If-Range")) {
      String dated =
          get("/echo/a").replace("Host:", header + ": Sat, 01 Jan 2000 00:00:00 GMT\r\nHost:");
      assertThat(readUntil(send(dated), "\r\n\r\n")).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void headIsAGetWithoutItsBody() throws IOException {
    Socket socket =
        send(
            get("/echo/one").replace("GET", "HEAD")
                + get("/events").replace("GET", "HEAD")
                + get("/echo/two"));
    assertThat(readUntil(socket, "\r\n\r\n")).startsWith("HTTP/1.1 200");
    assertThat(readUntil(socket, "\r\n\r\n"))
        .startsWith("HTTP/1.1 200")
        .contains("text/event-stream");
    assertThat(response(socket)).startsWith("HTTP/1.1 200").endsWith("two");
  }

  @Test
  @Tag("integration")
  void proxyIsToldWhatItNeeds() throws IOException {
    assertRefused(get("/echo/a").replace("localhost", "upstream"), 403, "'upstream', which");
    assertThat(readUntil(send(get("/events")), "listening")).contains("X-Accel-Buffering: no");
  }
}
