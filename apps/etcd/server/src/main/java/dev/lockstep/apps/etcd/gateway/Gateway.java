package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.etcd.http.HttpApi;
import dev.lockstep.apps.etcd.http.SharedPort;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import dev.lockstep.apps.etcd.store.RequestChecks;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.grpc.CallResets;
import dev.lockstep.grpc.GrpcServer;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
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
   * @param ignoresPasswords whether a client that sends a password is served without a warning in
   *     the log
   */
  public record Options(
      InetSocketAddress address,
      @Nullable TlsFiles tls,
      @Nullable String advertisedUrl,
      long memoryBytes,
      boolean ignoresPasswords) {

    /** Options that warn of the first password, because none is checked. */
    public Options(
        InetSocketAddress address,
        @Nullable TlsFiles tls,
        @Nullable String advertisedUrl,
        long memoryBytes) {
      this(address, tls, advertisedUrl, memoryBytes, false);
    }

    /** The same options without that warning. */
    public Options ignoringPasswords() {
      return new Options(address, tls, advertisedUrl, memoryBytes, true);
    }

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
                + " is not a loopback address, so the gateway needs a certificate, its key and a"
                + " client CA");
      }
    }
  }

  private final Options options;
  private final ScheduledThreadPoolExecutor loop;
  private final WatchHub hub;
  private final HttpApi http;
  private final GrpcServer server;
  private final CompletableFuture<Void> connected;

  private Gateway(Invoker invoker, Identity identity, Options options) throws IOException {
    options.check();
    this.options = options;
    loop =
        new ScheduledThreadPoolExecutor(
            1, task -> new Thread(task, "etcd-gateway"), new ThreadPoolExecutor.DiscardPolicy());
    loop.setRemoveOnCancelPolicy(true);
    MemoryBudget memory = new MemoryBudget(options.memoryBytes());
    StoreClient store = new StoreClient(invoker, memory);
    WatchHub watches = new WatchHub(store, memory, loop);
    hub = watches;
    Heartbeat heartbeat = new Heartbeat(store, loop, watches);
    store.onNewRevision(watches::wake);
    watches.onFirstWatcher(heartbeat::subscribeIfDue);
    LeaderGuard guard = new LeaderGuard(store);
    StreamLimits streams = new StreamLimits(options.memoryBytes());
    Monitoring monitoring = new Monitoring(store, watches, streams);
    AnswerMemory answers = new AnswerMemory(options.memoryBytes());
    KvEndpoint kv = new KvEndpoint(store, identity, answers, heartbeat);
    LeaseEndpoint leases = new LeaseEndpoint(store, identity);
    WaitQueue queue = new WaitQueue(kv, leases);
    List<ServerServiceDefinition> services =
        Stream.of(
                kv,
                leases,
                watchEndpoint(store, identity, watches, loop),
                new LockEndpoint(kv, queue, watches),
                new ElectionEndpoint(kv, queue, watches, identity),
                new MaintenanceEndpoint(store, identity),
                new AuthEndpoint(store, identity, options.ignoresPasswords()),
                new ClusterEndpoint(store, identity, this::url))
            .map(service -> ServerInterceptors.intercept(service, guard, streams, monitoring))
            .toList();
    http = new HttpApi(services, monitoring, MAX_MESSAGE_BYTES);
    server = listen(options, services, http);
    for (Runnable check : List.<Runnable>of(guard::check, streams::check, answers::check)) {
      loop.scheduleWithFixedDelay(check, GUARD_MILLIS, GUARD_MILLIS, TimeUnit.MILLISECONDS);
    }
    connected = heartbeat.start();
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

  private static WatchGrpc.WatchImplBase watchEndpoint(
      StoreClient store, Identity identity, WatchHub hub, ScheduledExecutorService loop) {
    return new WatchGrpc.WatchImplBase() {
      @Override
      public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
        return new WatchStream(store, identity, hub, loop, call);
      }
    };
  }

  /**
   * Starts a gateway, and makes it the proxy's push listener. The caller closes the proxy later.
   *
   * @param clusterId what replies name as the cluster's id
   */
  public static Gateway start(ServiceProxy proxy, long clusterId, Options options)
      throws IOException {
    Gateway gateway = start(proxy, clusterId, proxy.id().getMostSignificantBits(), options);
    proxy.onPush((instance, position, index, message) -> gateway.hint(message));
    return gateway;
  }

  /** Starts a gateway that polls for events once a second, unless it gets {@link #hint}s. */
  public static Gateway start(Invoker invoker, long clusterId, long memberId, Options options)
      throws IOException {
    return new Gateway(invoker, new Identity(clusterId, memberId), options);
  }

  /** Takes a push of the store. */
  public void hint(byte[] push) {
    hub.hint(push);
  }

  /** Completes when the group has answered for the first time. */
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
