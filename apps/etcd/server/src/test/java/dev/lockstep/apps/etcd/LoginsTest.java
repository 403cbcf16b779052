package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthStatusRequest;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.ElectionGrpc;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.LeaseGrpc;
import dev.lockstep.apps.etcd.proto.LockGrpc;
import dev.lockstep.apps.etcd.proto.MaintenanceGrpc;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.http.ClientLogin;
import dev.lockstep.http.UnixUsers;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who may act with the keys of a gateway's clients. */
@Timeout(120)
@NullMarked
class LoginsTest {
  private static final Set<Integer> OTHERS = Set.of(-2);
  private static final String NO_USER = "etcdserver: user name is empty";
  private static final String FAILED = "authentication failed, invalid user ID or password";
  private static final String KEY = "{'key':'YQ=='}";

  private final DirectStore store = new DirectStore("1MiB");
  private final List<AutoCloseable> open = new ArrayList<>();
  private final Set<Integer> self = UnixUsers.owning(Path.of("/proc/self"));

  /** For each put that reached the store, the client that sent it. */
  private final List<String> writers = new CopyOnWriteArrayList<>();

  LoginsTest() throws IOException {}

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
    store.close();
  }

  private Gateway.Client client(String name, Set<Integer> unixUsers) {
    Invoker real = store.invoker(new UUID(0, name.hashCode()));
    Object noting =
        Proxy.newProxyInstance(
            Invoker.class.getClassLoader(),
            new Class<?>[] {Invoker.class},
            (proxy, method, arguments) -> {
              if (arguments != null
                  && arguments[0] instanceof byte[] command
                  && Command.parseFrom(command).toString().contains("put {")) {
                writers.add(name);
              }
              return method.invoke(real, arguments);
            });
    return new Gateway.Client(
        new ClientLogin(name, Path.of(name), name + "-password"), unixUsers, (Invoker) noting);
  }

  private Connection start(Gateway.Client... clients) throws IOException {
    Gateway gateway = Gateway.start(List.of(clients), 1, 1, Connection.anyPort());
    Connection connection = new Connection(gateway.port());
    open.addAll(List.of(connection, gateway));
    return connection;
  }

  private static String logIn(Connection to, String name, String password) {
    return AuthGrpc.newBlockingStub(to.channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
        .getToken();
  }

  private static boolean needsLogin(Connection to) {
    return AuthGrpc.newBlockingStub(to.channel)
        .authStatus(AuthStatusRequest.getDefaultInstance())
        .getEnabled();
  }

  private static void write(Connection to, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    to.kv
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .put(put("a", "").build());
  }

  private static <Q, R> void call(Connection to, MethodDescriptor<Q, R> method) {
    ClientCalls.blockingUnaryCall(
        to.channel,
        method,
        CallOptions.DEFAULT,
        method.parseRequest(InputStream.nullInputStream()));
  }

  @Test
  void anotherUnixUserGetsNoMethodWithoutALogin() throws Exception {
    Connection stranger = start(client("shop", OTHERS));
    Stream.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor())
        .flatMap(service -> service.getMethods().stream())
        .forEach(method ->
            assertThatThrownBy(() -> call(stranger, method), method.getFullMethodName())
                .hasMessageContaining(NO_USER));
    Json http = new Json(stranger.port);
    for (String path : List.of("kv/put", "kv/range", "watch", "lease/keepalive", "lock/lock")) {
      assertThat(http.post("/v3/" + path, KEY).body()).contains(NO_USER);
    }
    assertThatThrownBy(() -> logIn(stranger, "shop", "wrong")).hasMessageContaining(FAILED);
    assertThatThrownBy(() -> logIn(stranger, "root", "shop-password")).hasMessageContaining(FAILED);
    assertThatThrownBy(() -> write(stranger, "old")).hasMessageContaining("invalid auth token");
    assertThat(http.statusWith("Authorization", "old", "/v3/kv/put", KEY)).isEqualTo(401);
    assertThat(writers).isEmpty();
    assertThat(needsLogin(stranger)).isTrue();
    assertThat(http.get("/health").statusCode()).isEqualTo(200);
    assertThat(http.post("/v3/cluster/member/list", "").statusCode()).isEqualTo(200);
  }

  @Test
  void eachLoginActsAsItsClientAlsoAtAnotherGateway() throws Exception {
    Connection one = start(client("shop", OTHERS), client("bank", OTHERS));
    write(one, logIn(one, "bank", "bank-password"));
    write(one, logIn(one, "shop", "shop-password"));
    assertThatThrownBy(() -> logIn(one, "shop", "bank-password")).hasMessageContaining(FAILED);
    Json http = new Json(one.port);
    String token =
        new JsonObject(
                http.post("/v3/auth/authenticate", "{'name':'bank','password':'bank-password'}")
                    .body())
            .getString("token");
    assertThat(http.statusWith("Authorization", token, "/v3/kv/put", KEY)).isEqualTo(200);
    write(start(client("bank", OTHERS)), token);
    assertThat(writers).containsExactly("bank", "shop", "bank", "bank");
    assertThatThrownBy(() -> one.range(get("a"))).hasMessageContaining(NO_USER);
  }

  @Test
  void theOwnerOfTheOnlyKeyIsServedWhateverItSends() throws Exception {
    Connection owner = start(client("shop", self));
    assertThatThrownBy(() -> logIn(owner, "shop", "old")).hasMessageContaining("not enabled");
    assertThat(needsLogin(owner)).isFalse();
    owner.put(put("a", ""));
    write(owner, "old");
    write(owner, logIn(owner, "shop", "shop-password"));
    assertThat(writers).hasSize(3);
  }

  @Test
  void withSeveralClientsAFailedLoginFallsBackToNone() throws Exception {
    Connection owner = start(client("shop", OTHERS), client("bank", self));
    assertThatThrownBy(() -> logIn(owner, "shop", "wrong")).hasMessageContaining(FAILED);
    assertThatThrownBy(() -> write(owner, "old")).hasMessageContaining("invalid auth token");
    owner.put(put("a", ""));
    write(owner, logIn(owner, "shop", "shop-password"));
    assertThat(writers).containsExactly("bank", "shop");
  }
}
