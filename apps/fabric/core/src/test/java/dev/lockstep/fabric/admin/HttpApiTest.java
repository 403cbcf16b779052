package dev.lockstep.fabric.admin;

import static dev.lockstep.fabric.admin.AdminClient.CHANNELS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.node.GenesisBlock;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
  private HttpEndpoint endpoint;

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

  private AdminClient start(SslContext tls, HttpEndpoint.Handler handler) throws IOException {
    endpoint = new HttpEndpoint("test", new InetSocketAddress("127.0.0.1", 0), tls, handler);
    return AdminClient.plain(endpoint.port());
  }

  @AfterEach
  void close() {
    if (endpoint != null) {
      endpoint.close();
    }
  }

  @Test
  void joinListAndRemoveAreAnsweredAsFabricDoes() throws Exception {
    AdminClient client = start(null, api);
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
    AdminClient client = start(null, api);
    client.join(GENESIS);
    assertThat(
            client.send(client.request(CHANNELS + "/bft10").header("If-Match", "\"1\"").DELETE()))
        .startsWith("400")
        .contains("If-Match");
    assertThat(joined).containsExactly(GENESIS);
  }

  @Test
  void badRequestsChangeNothing() throws Exception {
    AdminClient client = start(null, api);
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
    start(null, api);
    try (Socket socket = new Socket("127.0.0.1", endpoint.port())) {
      String head = "POST " + CHANNELS + " HTTP/1.1\r\nHost: x\r\nContent-Length: 9000000\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
          .isEqualTo("HTTP/1.1 413");
    }
    List<Socket> idle = new ArrayList<>();
    for (int i = 0; i <= HttpEndpoint.MAX_CONNECTIONS; i++) {
      idle.add(new Socket("127.0.0.1", endpoint.port()));
    }
    Socket oldest = idle.get(0);
    oldest.setSoTimeout(10_000); // less than the time after which any idle connection is closed
    assertThat(oldest.getInputStream().read()).isEqualTo(-1);
    assertThat(AdminClient.plain(endpoint.port()).get(CHANNELS)).startsWith("200");
    for (Socket socket : idle) {
      socket.close();
    }
  }

  @Test
  void onlyClientsOfTheNamedAuthorityGetIn() throws Exception {
    Path authority = TLS.resolve("ca.crt");
    start(
        HttpEndpoint.tls(
            Files.readAllBytes(TLS.resolve("server.crt")),
            Files.readAllBytes(TLS.resolve("server.key")),
            Files.readAllBytes(authority)),
        api);
    assertThat(AdminClient.tls(endpoint.port(), authority, TLS).get(CHANNELS)).startsWith("200");
    Path peer =
        Samples.path("crypto/peerOrganizations/org1.example.com/peers/peer0.org1.example.com/tls");
    for (Path other : new Path[] {null, peer}) {
      assertThatThrownBy(() -> AdminClient.tls(endpoint.port(), authority, other).join(GENESIS))
          .isInstanceOf(IOException.class);
    }
    assertThat(joined).isEmpty();
  }

  @Test
  void theOperationsEndpointReportsFailures() throws Exception {
    Map<String, String> failures = new ConcurrentHashMap<>();
    AdminClient client = start(null, new OperationsApi(() -> failures, () -> "some_metric 1\n"));
    for (int i = 0; i <= HttpEndpoint.MAX_CONNECTIONS; i++) { // each gives its permit back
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
