package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.put;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.PutResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.http.ClientLogin;
import dev.lockstep.http.UnixUsers;
import dev.lockstep.testsupport.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests count from their announcement, over gRPC and HTTP, in their login's share. */
@Timeout(60)
class UploadsTest {
  private static final int MEGABYTE = 1_000_000;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final String PASSWORD = "fedcba9876543210";
  private static final PutRequest LARGE = put("k", "v".repeat(MEGABYTE)).build();

  private final DirectStore store = new DirectStore("64MiB");
  private final List<Socket> sockets = new ArrayList<>();
  private Gateway gateway;
  private Connection etcd;

  /** Each megabyte counts three times, so one login has room for three. */
  @BeforeEach
  void start() throws IOException {
    Path self = Path.of("/proc/self");
    gateway =
        Gateway.start(
            List.of(
                new Gateway.Client(
                    new ClientLogin("own", self, "0123456789abcdef"),
                    UnixUsers.owning(self),
                    store.invoker(new UUID(0, 1))),
                new Gateway.Client(
                    new ClientLogin("other", self, PASSWORD),
                    Set.of(),
                    store.invoker(new UUID(0, 2)))),
            1,
            1,
            Connection.withMemory(16 * MEGABYTE));
    etcd = new Connection(gateway.port());
  }

  @AfterEach
  void end() throws IOException {
    closeSockets();
    etcd.close();
    gateway.close();
  }

  private void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private Socket send(byte[] bytes) throws IOException {
    Socket socket = new Socket("127.0.0.1", gateway.port());
    sockets.add(socket);
    socket.getOutputStream().write(bytes);
    return socket;
  }

  private Socket announceOverHttp() throws IOException {
    return send(
        "POST /v3/kv/put HTTP/1.1\r\nHost: h\r\nContent-Length: 1000000\r\n\r\n"
            .getBytes(US_ASCII));
  }

  /** Sends only a message's length, cut into two frames. */
  private Socket announceOverGrpc() throws IOException {
    ByteArrayOutputStream headers = new ByteArrayOutputStream();
    for (String header :
        List.of(
            ":method POST",
            ":scheme http",
            ":path /etcdserverpb.KV/Put",
            "content-type application/grpc",
            "te trailers")) {
      headers.write(0);
      for (String text : header.split(" ")) {
        headers.write(text.length());
        headers.writeBytes(text.getBytes(US_ASCII));
      }
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    frame(out, 4, 0, 0, new byte[0]);
    frame(out, HEADERS, 4, 1, headers.toByteArray());
    frame(out, 0, 0, 1, new byte[1]);
    frame(out, 0, 0, 1, ByteBuffer.allocate(4).putInt(MEGABYTE).array());
    return send(bytes.toByteArray());
  }

  private static void frame(DataOutputStream out, int type, int flags, int stream, byte[] body)
      throws IOException {
    out.writeInt(body.length << 8 | type);
    out.write(flags);
    out.writeInt(stream);
    out.write(body);
  }

  private double metric(String name, String limit) throws Exception {
    String start = "lockstep_capacity_%s{limit=\"%s\"} ".formatted(name, limit);
    return new Json(gateway.port())
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(start))
        .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
        .findAny()
        .orElseThrow();
  }

  private KVGrpc.KVBlockingStub asOther() {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName("other").setPassword(PASSWORD).build();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        AuthGrpc.newBlockingStub(etcd.channel).authenticate(login).getToken());
    return etcd.kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void announcedRequestsFillOneLoginsShareUntilTheirCallersLeave(boolean isGrpc) throws Exception {
    for (int i = 0; i < 3; i++) {
      assertThat(isGrpc ? announceOverGrpc() : announceOverHttp()).isNotNull();
    }
    Await.until("three are counted", () -> metric("used", "requests") >= 9 * MEGABYTE);

    assertThat(new String(announceOverHttp().getInputStream().readNBytes(100), US_ASCII))
        .contains(" 429 ", "Retry-After: 1");
    // More than a connection's window, which the discarded bytes must not use up.
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() -> etcd.kv.put(LARGE))
          .hasMessage("RESOURCE_EXHAUSTED: " + EtcdError.TOO_MANY_REQUESTS.text());
    }
    assertThat(metric("refusals_total", "requests")).isEqualTo(11);
    assertThat(etcd.put(put("small", ""))).isEqualTo(2);
    assertThat(asOther().put(LARGE).getHeader().getRevision()).isEqualTo(3);

    closeSockets();
    Await.until("all is free", () -> metric("used", "requests") + metric("used", "calls") == 0);
    etcd.kv.put(LARGE);
  }

  @Test
  @Tag("integration")
  void aRefusedStreamThatItsClientLeavesOpenIsReset() throws Exception {
    for (int i = 0; i < 3; i++) {
      announceOverGrpc();
    }
    Await.until("three are counted", () -> metric("used", "requests") >= 9 * MEGABYTE);
    DataInputStream in = new DataInputStream(announceOverGrpc().getInputStream());
    List<Integer> types = new ArrayList<>();
    while (!types.contains(RST_STREAM)) {
      int head = in.readInt();
      in.skipNBytes(5 + (head >>> 8));
      types.add(head & 0xff);
    }
    assertThat(types).contains(HEADERS);
  }

  @Test
  void callsWithoutAnyMessageAreBoundedToo() throws Exception {
    KVGrpc.KVBlockingStub other = asOther();
    List<ClientCall<?, ?>> silent = new ArrayList<>();
    for (double left = metric("size", "calls"); left > 0; left--) {
      ClientCall<PutRequest, PutResponse> call =
          etcd.channel.newCall(
              KVGrpc.getPutMethod().toBuilder()
                  .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                  .build(),
              CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      silent.add(call);
    }
    Await.until("some are refused", () -> metric("refusals_total", "calls") > 0);
    assertThatThrownBy(() -> etcd.put(put("k", ""))).hasMessageContaining("too many requests");
    other.put(put("k", "").build());
    silent.forEach(call -> call.cancel("enough", null));
    Await.until("all is free", () -> metric("used", "calls") == 0);
  }
}
