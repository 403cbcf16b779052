package dev.lockstep.fabric.admin;

import static dev.lockstep.fabric.admin.AdminClient.CHANNELS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.folder.Endpoints;
import dev.lockstep.fabric.node.GenesisBlock;
import dev.lockstep.http.Access;
import dev.lockstep.http.Route;
import dev.lockstep.http.WebServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class HttpApiTest {
  private static final ByteString GENESIS = Samples.bytes("genesis/bft10.block");
  private static final Path TLS =
      Samples.path(
          "crypto/ordererOrganizations/ord.example.com/orderers/orderer1.ord.example.com/tls");

  private final List<ByteString> joined = new CopyOnWriteArrayList<>();
  private WebServer endpoint;

  private final ParticipationApi api =
      new ParticipationApi(
          new ParticipationApi.Channels() {
            @Override
            public List<ParticipationApi.Info> list() {
              return joined.stream()
                  .map(any -> new ParticipationApi.Info("bft10", true, true, 1, ""))
                  .toList();
            }

            @Override
            public String nameOf(ByteString block) throws RefusedException {
              return GenesisBlock.of(block).config().channelId();
            }

            @Override
            public Outcome join(ByteString block) {
              return joined.isEmpty() && joined.add(block)
                  ? new Outcome(Outcome.Kind.DONE, "")
                  : new Outcome(Outcome.Kind.EXISTS, "channel already exists");
            }

            @Override
            public Outcome remove(String channel) throws IOException {
              if (channel.equals("slow")) {
                throw new IOException("the nodes did not answer");
              }
              return joined.remove(GENESIS)
                  ? new Outcome(Outcome.Kind.DONE, "")
                  : new Outcome(Outcome.Kind.NOT_FOUND, "channel does not exist");
            }
          });

  private AdminClient start(Access.Tls tls, List<Route> routes) throws IOException {
    endpoint =
        WebServer.start(
            Access.withoutToken(new InetSocketAddress("127.0.0.1", 0), tls),
            Endpoints.BOUNDS,
            routes,
            (route, status, nanos) -> {});
    return AdminClient.plain(endpoint.address().getPort());
  }

  @AfterEach
  void close() {
    if (endpoint != null) {
      endpoint.close();
    }
  }

  @Test
  void joinListAndRemoveAreAnsweredAsFabricDoes() throws Exception {
    AdminClient client = start(null, api.routes());
    String named = "{\"name\":\"bft10\",\"url\":\"/participation/v1/channels/bft10\"";
    String info =
        named + ",\"consensusRelation\":\"consenter\",\"status\":\"active\",\"height\":1}";
    assertThat(client.get(CHANNELS)).isEqualTo("200 {\"systemChannel\":null,\"channels\":null}");
    assertThat(client.join(GENESIS)).isEqualTo("201 " + info);
    assertThat(joined).containsExactly(GENESIS);
    assertThat(client.join(GENESIS))
        .isEqualTo("405 {\"error\":\"cannot join: channel already exists\"}");
    assertThat(client.get(CHANNELS)).endsWith("\"channels\":[" + named + "}]}");
    assertThat(client.get(CHANNELS + "/bft10")).isEqualTo("200 " + info);
    assertThat(client.remove("bft10")).isEqualTo("204 ");
    assertThat(client.remove("bft10"))
        .isEqualTo("404 {\"error\":\"cannot remove: channel does not exist\"}");
    assertThat(client.get(CHANNELS + "/bft10")).startsWith("404");
    assertThat(client.remove("slow")).startsWith("503");
  }

  @Test
  void aRemovalWithAConditionIsRefused() throws Exception {
    AdminClient client = start(null, api.routes());
    client.join(GENESIS);
    assertThat(
            client.send(client.request(CHANNELS + "/bft10").header("If-Match", "\"1\"").DELETE()))
        .startsWith("400")
        .contains("If-Match");
    assertThat(joined).containsExactly(GENESIS);
  }

  @Test
  void badRequestsChangeNothing() throws Exception {
    AdminClient client = start(null, api.routes());
    assertThat(client.join(ByteString.copyFromUtf8("text")))
        .startsWith("400")
        .contains("invalid join block");
    assertThat(client.join(Samples.bytes("blocks/bft10/0028.pb")))
        .startsWith("400")
        .contains("takeover");
    assertThat(client.post("other", GENESIS)).startsWith("400").contains("config-block");
    for (String type :
        List.of("text/plain", "multipart/form-data", "multipart/form-data; boundary=x")) {
      assertThat(
              client.send(
                  client
                      .request(CHANNELS)
                      .header("Content-Type", type)
                      .POST(HttpRequest.BodyPublishers.ofString("x"))))
          .startsWith("400");
    }
    assertThat(client.send(client.request(CHANNELS).DELETE())).startsWith("405");
    assertThat(client.remove("Upper%2F")).startsWith("400");
    assertThat(client.get("/other")).startsWith("404");
    assertThat(client.send(client.request(CHANNELS).header("Origin", "http://page.example")))
        .startsWith("403");
    assertThat(joined).isEmpty();
  }

  @Test
  void requestsAndConnectionsAreBounded() throws Exception {
    start(null, api.routes());
    try (Socket socket = new Socket("127.0.0.1", endpoint.address().getPort())) {
      String head =
          "POST " + CHANNELS + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9000000\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
          .isEqualTo("HTTP/1.1 413");
    }
    List<Socket> idle = new ArrayList<>();
    for (int i = 0; i <= Endpoints.BOUNDS.connections(); i++) {
      idle.add(new Socket("127.0.0.1", endpoint.address().getPort()));
    }
    Socket oldest = idle.get(0);
    oldest.setSoTimeout(10_000); // less than the time after which any idle connection is closed
    assertThat(oldest.getInputStream().read()).isEqualTo(-1);
    assertThat(AdminClient.plain(endpoint.address().getPort()).get(CHANNELS)).startsWith("200");
    for (Socket socket : idle) {
      socket.close();
    }
  }

  @Test
  void aPageWhoseNameWasReboundToLoopbackReadsNothing() throws Exception {
    start(null, api.routes());
    try (Socket socket = new Socket("127.0.0.1", endpoint.address().getPort())) {
      String head =
          "GET " + CHANNELS + " HTTP/1.1\r\nHost: page.example\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .startsWith("HTTP/1.1 403")
          .contains("Call it as localhost")
          .doesNotContain("--host-name");
    }
  }

  @Test
  void onlyClientsOfTheNamedAuthorityGetIn() throws Exception {
    Path authority = TLS.resolve("ca.crt");
    start(
        new Access.Tls(TLS.resolve("server.crt"), TLS.resolve("server.key"), List.of(authority)),
        api.routes());
    assertThat(AdminClient.tls(endpoint.address().getPort(), authority, TLS).get(CHANNELS))
        .startsWith("200");
    Path peer =
        Samples.path("crypto/peerOrganizations/org1.example.com/peers/peer0.org1.example.com/tls");
    for (Path other : new Path[] {null, peer}) {
      assertThatThrownBy(
              () -> AdminClient.tls(endpoint.address().getPort(), authority, other).join(GENESIS))
          .isInstanceOf(IOException.class);
    }
    assertThat(joined).isEmpty();
  }

  @Test
  void theOperationsEndpointReportsFailures() throws Exception {
    Map<String, String> failures = new ConcurrentHashMap<>();
    AdminClient client =
        start(null, new OperationsApi(() -> failures, () -> "some_metric 1\n").routes());
    for (int i = 0; i <= Endpoints.BOUNDS.connections(); i++) { // each gives its permit back
      assertThat(client.get("/healthz")).startsWith("200 {\"status\":\"OK\",\"time\":");
    }
    failures.put("frontend", "it is catching up");
    assertThat(client.get("/healthz"))
        .startsWith("503 {\"status\":\"Service Unavailable\"")
        .endsWith(
            "\"failed_checks\":[{\"component\":\"frontend\",\"reason\":\"it is catching up\"}]}");
    assertThat(client.get("/version")).startsWith("200 {\"Version\":\"lockstep-");
    assertThat(client.get("/metrics")).isEqualTo("200 some_metric 1");
  }

  @Test
  void aCertificateIsReportedThirtyDaysBeforeItExpires() {
    Instant at = Instant.parse("2030-01-31T00:00:00Z");
    CertificateExpiry expiry = new CertificateExpiry("enrollment", at);
    assertThat(expiry.warning(at.minus(Duration.ofDays(30)))).isEmpty();
    assertThat(expiry.warning(at.minus(Duration.ofHours(50))).orElseThrow())
        .contains("within 2 days and 2 hours");
    assertThat(expiry.warning(at.plusSeconds(1)).orElseThrow()).contains("has expired");
  }
}
