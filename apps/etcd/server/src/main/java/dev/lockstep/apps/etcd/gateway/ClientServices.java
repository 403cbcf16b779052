package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The services that act with one client's key. Clients share no watches, because each may read
 * other keys.
 */
@NullMarked
final class ClientServices {
  /** The objects that all clients of a gateway share. */
  record Common(
      Identity identity,
      ScheduledExecutorService loop,
      Capacities capacities,
      AnswerMemory answers) {}

  final StoreClient store;
  final WatchHub watches;
  final Heartbeat heartbeat;
  private final StalledStreams streams;
  final List<ServerServiceDefinition> services;
  final LeaderGuard guard;
  private final Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();

  ClientServices(String login, Invoker invoker, Common common) {
    streams = new StalledStreams(common.capacities.stalled, login);
    Identity identity = common.identity;
    store = new StoreClient(invoker, common.capacities.requests, login);
    watches = new WatchHub(store, common.capacities.requests, common.loop);
    heartbeat = new Heartbeat(store, common.loop, watches);
    store.onNewRevision(watches::wake);
    watches.onFirstWatcher(heartbeat::subscribeIfDue);
    guard = new LeaderGuard(store);
    KvEndpoint kv = new KvEndpoint(store, identity, common.answers, heartbeat);
    LeaseEndpoint leases = new LeaseEndpoint(store, identity);
    WaitQueue queue = new WaitQueue(kv, leases);
    services =
        Stream.of(
                kv,
                leases,
                watchEndpoint(store, watches, common),
                new LockEndpoint(kv, queue, watches),
                new ElectionEndpoint(kv, queue, watches, identity),
                new MaintenanceEndpoint(store, identity))
            .map(service -> ServerInterceptors.intercept(service, guard, streams))
            .toList();
    services.stream()
        .flatMap(service -> service.getMethods().stream())
        .forEach(method ->
            handlers.put(
                method.getMethodDescriptor().getFullMethodName(), method.getServerCallHandler()));
  }

  private static WatchGrpc.WatchImplBase watchEndpoint(
      StoreClient store, WatchHub hub, Common common) {
    return new WatchGrpc.WatchImplBase() {
      @Override
      public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
        return new WatchStream(store, common.identity, hub, common.loop, call);
      }
    };
  }

  @SuppressWarnings("unchecked") // a method's name determines its types
  <Q, R> ServerCallHandler<Q, R> handler(MethodDescriptor<Q, R> method) {
    return (ServerCallHandler<Q, R>)
        Objects.requireNonNull(handlers.get(method.getFullMethodName()));
  }

  /** Called periodically. */
  void check() {
    guard.check();
    streams.check();
  }
}
