package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import dev.lockstep.api.Invoker;
import dev.lockstep.http.Access;
import dev.lockstep.http.EventStream;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.http.User;
import dev.lockstep.testsupport.Await;
import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A gateway whose users have tokens of an issuer on loopback. */
@Timeout(60)
@NullMarked
class OpenIdIssuerTest {
  private static final String OWN = "0123456789abcdef";
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final Duration HOUR = Duration.ofHours(1);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Map<String, String> pages = new ConcurrentHashMap<>();
  private final AtomicInteger fetches = new AtomicInteger();
  private final AtomicInteger orders = new AtomicInteger();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final ECKey key = newKey("first");
  private final HttpServer provider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final String issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
  private String address = "";

  OpenIdIssuerTest() throws IOException, JOSEException {
    provider.createContext(
        "/",
        exchange -> {
          fetches.incrementAndGet();
          String page = pages.get(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(page == null ? 404 : 200, 0);
          exchange.getResponseBody().write(String.valueOf(page).getBytes(UTF_8));
          exchange.close();
        });
    provider.start();
    describe(issuer, issuer + "/keys");
    publish(key);
  }

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
    provider.stop(0);
  }

  private static ECKey newKey(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  private void describe(String name, String keys) {
    pages.put(DISCOVERY, "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"}".formatted(name, keys));
  }

  private void publish(ECKey only) {
    pages.put("/keys", new JWKSet(only).toString());
  }

  private void start(Duration fresh, Duration pause, Duration outage) throws IOException {
    OpenIdIssuer users =
        new OpenIdIssuer(issuer, "shop", new OpenIdIssuer.Caching(fresh, pause, outage));
    List<Route> routes =
        List.of(
            Route.post("/order", "order", "")
                .accepts(byte[].class)
                .blocking(call ->
                    Response.text(
                        call.user().map(User::subject).orElse("gateway")
                            + " "
                            + orders.incrementAndGet()
                            + new String(call.body(), UTF_8))),
            Route.post("/me", "me", "")
                .accepts(byte[].class)
                .blocking(call ->
                    Response.text(
                        new String(
                            call.calls(new WhoCalls("")).invokeUnordered(new byte[0]), UTF_8))),
            Route.get("/events", "events", "")
                .returnsText("text/event-stream")
                .async(
                    call -> CompletableFuture.completedFuture(Response.events(new EventStream()))));
    Gateway gateway =
        new Gateway(
            Access.loopback(0, ""), "1", 1, Map.of(OWN, routes), users, OpenTelemetry.noop());
    open.addAll(List.of(gateway, users));
    address = gateway.address().toString();
  }

  private void start() throws IOException {
    start(HOUR, HOUR.dividedBy(2), HOUR);
  }

  private static Date in(int seconds) {
    return Date.from(Instant.now().plusSeconds(seconds));
  }

  private JWTClaimsSet.Builder claims(String subject) {
    return new JWTClaimsSet.Builder()
        .issuer(issuer)
        .audience(List.of("account", "shop"))
        .subject(subject)
        .expirationTime(in(600));
  }

  private static String sign(JWSHeader.Builder header, JWTClaimsSet.Builder claims, JWSSigner by)
      throws JOSEException {
    SignedJWT token = new SignedJWT(header.build(), claims.build());
    token.sign(by);
    return token.serialize();
  }

  private static JWSHeader.Builder header(ECKey of) {
    return new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(of.getKeyID());
  }

  private static String sign(JWTClaimsSet.Builder claims, ECKey with) throws JOSEException {
    return sign(header(with), claims, new ECDSASigner(with));
  }

  private HttpRequest.Builder request(String path, String token) {
    return HttpRequest.newBuilder(URI.create(address + path))
        .header("Authorization", "Bearer " + token);
  }

  private static String post(HttpRequest.Builder request, String body) throws Exception {
    HttpResponse<String> response =
        HTTP.send(
            request.POST(HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private String order(String token) throws Exception {
    return post(request("/order", token), "");
  }

  private InputStream listen(String token) throws Exception {
    InputStream events =
        HTTP.send(request("/events", token).build(), HttpResponse.BodyHandlers.ofInputStream())
            .body();
    open.add(0, events);
    return events;
  }

  @Test
  void onlyCurrentTokensOfTheIssuerForTheAudienceCount() throws Exception {
    start();
    String good = sign(claims("ann"), key);
    ECKey foreign = newKey("first");
    JWSHeader.Builder hmac = new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first");
    List<String> refused =
        List.of(
            sign(claims("ann").expirationTime(in(-1)), key),
            sign(claims("ann").expirationTime(in(-600)), key),
            sign(claims("ann").expirationTime(null), key),
            sign(claims("ann").notBeforeTime(in(300)), key),
            sign(claims("ann").issuer(issuer + "/other"), key),
            sign(claims("ann").issuer(null), key),
            sign(claims("ann").audience("bank"), key),
            sign(claims("ann").audience(List.of()), key),
            sign(claims("ann").subject(null), key),
            sign(claims("ann\n1"), key),
            sign(claims("ann").claim("cnf", Map.of("jkt", "a")), key),
            sign(claims("ann"), foreign),
            sign(claims("ann"), newKey("unknown")),
            sign(header(foreign).jwk(foreign.toPublicJWK()), claims("a"), new ECDSASigner(foreign)),
            sign(
                header(key).type(new JOSEObjectType("logout+jwt")),
                claims("ann"),
                new ECDSASigner(key)),
            sign(hmac, claims("ann"), new MACSigner(key.toPublicKey().getEncoded())),
            new PlainJWT(claims("ann").build()).serialize(),
            good.substring(0, good.lastIndexOf('.') + 1),
            good.substring(0, good.length() - 9),
            Base64URL.encode("null") + good.substring(good.indexOf('.')),
            good.replaceFirst("\\..*\\.", "." + Base64URL.encode("null") + "."),
            "a.b.c",
            OWN + "0");
    for (String token : refused) {
      assertThat(order(token)).as(token).startsWith("401").doesNotContain("Exception");
    }
    assertThat(order(refused.get(0))).contains("expired-token");
    assertThat(order(good)).isEqualTo("200 ann 1");
    assertThat(order(OWN)).isEqualTo("200 gateway 2");
    String large = "x".repeat(500_000);
    assertThat(post(request("/order", "a.b.c"), large)).startsWith("401");
    assertThat(post(request("/order", good), large)).isEqualTo("200 ann 3" + large);
  }

  /** Answers with the user for whom it calls. */
  private record WhoCalls(String user) implements Invoker {
    @Override
    public Invoker onBehalfOf(String other) {
      return new WhoCalls(other);
    }

    @Override
    public byte[] invokeUnordered(byte[] operation) {
      return ("user " + user).getBytes(UTF_8);
    }

    @Override
    public byte[] invokeOrdered(byte[] operation) {
      return invokeUnordered(operation);
    }

    @Override
    public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
      return invokeUnorderedAsync(operation);
    }

    @Override
    public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
      return CompletableFuture.completedFuture(invokeUnordered(operation));
    }
  }

  @Test
  void theServiceLearnsTheUser() throws Exception {
    start();
    assertThat(post(request("/me", sign(claims("ann"), key)), "")).isEqualTo("200 user ann");
    assertThat(post(request("/me", sign(claims("änn"), key)), "")).startsWith("401");
  }

  @Test
  void idempotencyKeysCountForEachUser() throws Exception {
    start();
    for (int attempt = 0; attempt < 2; attempt++) {
      List<String> answers = new ArrayList<>();
      for (String token : List.of(sign(claims("ann"), key), sign(claims("bob"), key), OWN)) {
        answers.add(post(request("/order", token).header("Idempotency-Key", "order-1"), ""));
      }
      assertThat(answers).containsExactly("200 ann 1", "200 bob 2", "200 gateway 3");
    }
  }

  @Test
  void streamsCountForEachUser() throws Exception {
    start();
    String ann = sign(claims("ann"), key);
    for (int i = 0; i < 32; i++) {
      assertThat(listen(ann).readNBytes(11)).asString().isEqualTo(": listening");
    }
    assertThat(listen(sign(claims("ann"), key)).readAllBytes())
        .asString()
        .contains("\"status\":429", "event streams");
    assertThat(listen(sign(claims("bob"), key)).readNBytes(11)).asString().isEqualTo(": listening");
  }

  @Test
  @Tag("integration")
  void aStreamEndsWithItsToken() throws Exception {
    start();
    assertThat(listen(sign(claims("ann").expirationTime(in(4)), key)).readAllBytes())
        .asString()
        .contains(": listening", "event: problem", "expired-token");
  }

  @Test
  void aNewKeyIsFetchedAndUnknownOnesCauseNoFloodOfFetches() throws Exception {
    start();
    ECKey next = newKey("next");
    publish(next);
    assertThat(order(sign(claims("ann"), next))).startsWith("200");
    int before = fetches.get();
    for (int i = 0; i < 5; i++) {
      assertThat(order(sign(claims("ann"), key))).startsWith("401");
      assertThat(order(sign(claims("ann"), next))).startsWith("200");
    }
    assertThat(fetches).hasValue(before);
  }

  @Test
  void aWithdrawnKeyEndsAndAnOutageIsBridged() throws Exception {
    start(Duration.ofMillis(20), Duration.ofMillis(1), HOUR);
    String token = sign(claims("ann"), key);
    pages.remove("/keys");
    int before = fetches.get();
    Await.until("a failed fetch", () -> order(token).startsWith("200") && fetches.get() > before);
    assertThat(order(token)).startsWith("200");
    publish(newKey("next"));
    Await.until("the refusal", () -> order(token).startsWith("401"));
  }

  @Test
  void aLongOutageIsNotTheTokensFault() throws Exception {
    start(Duration.ofMillis(20), Duration.ofMillis(1), Duration.ofMillis(40));
    String token = sign(claims("ann"), key);
    pages.remove("/keys");
    Await.until("the failure", () -> !order(token).startsWith("200"));
    assertThat(order(token)).startsWith("503").contains("issuer-unavailable");
    publish(key);
    Await.until("the recovery", () -> order(token).startsWith("200"));
  }

  private static void assertRefused(String url, String words) {
    assertThatThrownBy(() -> new OpenIdIssuer(url, "shop").close())
        .isInstanceOf(IOException.class)
        .hasMessageContaining(words);
  }

  @Test
  void aWrongIssuerGetsOneSentence() {
    assertRefused("", "must be an https URL");
    assertRefused("not a URL", "is not a URL");
    assertRefused(issuer.replace("http:", "ftp:"), "must be an https URL");
    assertRefused(issuer + DISCOVERY, "without /.well-known");
    assertRefused(issuer + "/realm", "no such page");
    assertRefused(issuer + "/", "give exactly that URL");
    pages.put("/keys", "{\"keys\":[]}");
    assertRefused(issuer, "neither an RSA nor an EC key");
    pages.put("/keys", "<html>");
    assertRefused(issuer, "/keys cannot be read");
    describe(issuer, "file:///no-such-file");
    assertRefused(issuer, "must be an https URL");
    for (String page : List.of("<html>", "null", "[]", "{\"issuer\":1}")) {
      pages.put(DISCOVERY, page);
      assertRefused(issuer, "not the configuration");
    }
  }
}
