package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.etcd.http.HttpApi;
import dev.lockstep.apps.etcd.http.SharedPort;
import dev.lockstep.apps.etcd.store.RequestChecks;
import dev.lockstep.grpc.CallResets;
import dev.lockstep.grpc.GrpcServer;
import dev.lockstep.http.ClientLogin;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Serves the etcd v3 API over gRPC and HTTP on one address, until it is closed. */
@NullMarked
public final class Gateway implements AutoCloseable {
  /** As in etcd: a message a little over the limit still gets etcd's error, and not gRPC's. */
  private static final int MAX_MESSAGE_BYTES = RequestChecks.MAX_REQUEST_BYTES + (512 << 10);

  private static final Duration PING_PERIOD = Duration.ofSeconds(5);

  /** A protobuf message must be smaller than 2 GiB. */
  private static final long MAX_MEMORY_BYTES = 2000L << 20;

  private static final long GUARD_MILLIS = 250;

  /**
   * How a gateway listens.
   *
   * @param tls null for plain text, which is allowed only on a loopback address
   * @param advertisedUrl what MemberList names, with commas between several; null for the address
   *     on which it listens
   * @param memoryBytes the most that requests may occupy, and also large answers
   */
  public record Options(
      InetSocketAddress address,
      @Nullable TlsFiles tls,
      @Nullable String advertisedUrl,
      long memoryBytes) {

    /** Options that let requests and answers have a quarter of the heap each. */
    public Options(InetSocketAddress address, @Nullable TlsFiles tls, @Nullable String url) {
      this(address, tls, url, Math.min(MAX_MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 4));
    }

    /** Throws if a gateway would refuse these options, with one sentence. */
    public void check() throws IOException {
      if (tls != null) {
        tls.forServer();
      } else if (!address.getAddress().isLoopbackAddress()) {
        throw new IOException(
            address.getHostString()
                + " is not a loopback address, so the gateway needs a certificate and its key");
      }
    }
  }

  /**
   * A client of the group, and who may act as it.
   *
   * @param unixUsers those whose programs need no password, unless the gateway has TLS
   */
  public record Client(ClientLogin login, Set<Integer> unixUsers, Invoker invoker) {}

  private final Options options;
  private final ScheduledThreadPoolExecutor loop;
  private final Map<String, ClientServices> byLogin = new LinkedHashMap<>();
  private final HttpApi http;
  private final GrpcServer server;
  private final CompletableFuture<Void> connected;

  private Gateway(List<Client> clients, Identity identity, Options options) throws IOException {
    options.check();
    this.options = options;
    loop =
        new ScheduledThreadPoolExecutor(
            1, task -> new Thread(task, "etcd-gateway"), new ThreadPoolExecutor.DiscardPolicy());
    loop.setRemoveOnCancelPolicy(true);
    Capacities capacities = new Capacities(options.memoryBytes(), MAX_MESSAGE_BYTES);
    AnswerMemory answers = new AnswerMemory(capacities.answers);
    ClientServices.Common common = new ClientServices.Common(identity, loop, capacities, answers);
    for (Client client : clients) {
      String login = client.login.name();
      byLogin.put(login, new ClientServices(login, client.invoker, common));
    }
    List<ClientServices> all = List.copyOf(byLogin.values());
    ClientServices first = all.get(0);
    Logins logins = new Logins(clients);
    Monitoring monitoring = new Monitoring(all, capacities);
    // These ask the group nothing, and clients call them before they log in.
    Stream<ServerServiceDefinition> open =
        Stream.of(
            ServerInterceptors.intercept(new AuthEndpoint(first.store, identity, logins), logins),
            new ClusterEndpoint(first.store, identity, this::url).bindService());
    List<ServerServiceDefinition> services =
        Stream.concat(
                open.map(service -> ServerInterceptors.intercept(service, first.guard)),
                first.services.stream().map(service -> behind(logins, service)))
            .map(service -> ServerInterceptors.intercept(service, capacities.intake, monitoring))
            .toList();
    http = new HttpApi(services, monitoring, capacities.intake, logins::nameOf);
    server = listen(options, services, http);
    all.forEach(each -> repeat(each::check));
    repeat(answers::resumeFirst);
    connected = first.heartbeat.start();
    all.stream().skip(1).forEach(each -> each.heartbeat.start());
  }

  private void repeat(Runnable check) {
    loop.scheduleWithFixedDelay(check, GUARD_MILLIS, GUARD_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** A service like this one, whose calls go to that of their login. */
  private ServerServiceDefinition behind(Logins logins, ServerServiceDefinition service) {
    ServerServiceDefinition.Builder builder =
        ServerServiceDefinition.builder(service.getServiceDescriptor());
    for (MethodDescriptor<?, ?> method : service.getServiceDescriptor().getMethods()) {
      builder.addMethod(behind(logins, method));
    }
    return builder.build();
  }

  private <Q, R> ServerMethodDefinition<Q, R> behind(Logins logins, MethodDescriptor<Q, R> method) {
    return ServerMethodDefinition.create(method, logins.choosing(name -> of(name).handler(method)));
  }

  private ClientServices of(String login) {
    return Objects.requireNonNull(byLogin.get(login));
  }

  private static GrpcServer listen(
      Options options, List<ServerServiceDefinition> services, HttpApi http) throws IOException {
    NettyServerBuilder builder =
        GrpcServer.builder(options.address(), MAX_MESSAGE_BYTES, PING_PERIOD)
            .directExecutor() // no handler blocks
            .addStreamTracerFactory(new CallResets())
            .addServices(services);
    TlsFiles tls = options.tls();
    SharedPort.install(builder, tls == null ? null : tls.forServer(), http);
    try {
      return GrpcServer.start(builder);
    } catch (IOException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(
          "cannot listen on %s:%d: %s"
              .formatted(
                  options.address().getHostString(),
                  options.address().getPort(),
                  cause.getMessage()),
          e);
    }
  }

  /**
   * Starts a gateway, which polls for events once a second unless it gets {@link #hint}s.
   *
   * @param clients with different names. The first one also answers probes
   * @param clusterId what replies name as the cluster's id
   */
  public static Gateway start(List<Client> clients, long clusterId, long memberId, Options options)
      throws IOException {
    return new Gateway(clients, new Identity(clusterId, memberId), options);
  }

  /** Takes a push of the store to the client with this login. */
  public void hint(String login, byte[] push) {
    of(login).watches.hint(push);
  }

  /** Completes when the group has answered the first client. */
  public CompletableFuture<Void> whenConnected() {
    return connected.copy();
  }

  public int port() {
    return server.port();
  }

  /** The URL that clients are told, or several with commas between them. */
  public String url() {
    String advertised = options.advertisedUrl();
    if (advertised != null) {
      return advertised;
    }
    String host = options.address().getHostString();
    return "%s://%s:%d"
        .formatted(
            options.tls() == null ? "http" : "https",
            host.contains(":") ? "[" + host + "]" : host,
            port());
  }

  /** Ends all calls. Clients resume their watches by revision, and leases live on. */
  @Override
  public void close() {
    server.abort();
    http.close();
    loop.shutdownNow();
  }
}
