package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.http.Probes;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.capacity.CapacityMetrics;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.config.NamingConvention;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What probes and Prometheus ask a gateway, under etcd's names. It counts the calls. */
@NullMarked
final class Monitoring implements Probes, ServerInterceptor {
  private static final long HEALTH_SECONDS = 3;

  private final StoreClient store;
  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** The store's figures are those of the last heartbeat, so they are there without a quorum. */
  Monitoring(List<ClientServices> clients, Capacities capacities) {
    store = clients.get(0).store;
    // The usual convention would cut "_total" off the names of etcd's gauges.
    meters.config().namingConvention(NamingConvention.identity);
    gauge("etcd_server_has_leader", () -> store.isSilent() || store.revision() == 0 ? 0 : 1);
    gauge("etcd_server_quota_backend_bytes", () -> store.lastStatus().getQuotaBytes());
    gauge("etcd_mvcc_db_total_size_in_bytes", () -> store.lastStatus().getUsedBytes());
    gauge("etcd_mvcc_db_total_size_in_use_in_bytes", () -> store.lastStatus().getUsedBytes());
    gauge("etcd_debugging_mvcc_keys_total", () -> store.lastStatus().getKeys());
    gauge("etcd_debugging_mvcc_current_revision", store::revision);
    gauge(
        "etcd_debugging_mvcc_compact_revision",
        () -> Math.max(0, store.lastStatus().getCompactRevision()));
    gauge(
        "etcd_debugging_mvcc_watcher_total",
        () -> clients.stream().mapToLong(each -> each.watches.watcherCount()).sum());
    gauge("lockstep_etcd_leases", () -> store.lastStatus().getLeases());
    gauge("lockstep_etcd_full", () -> store.isFull(store.lastStatus()) ? 1 : 0);
    gauge("lockstep_etcd_streams", capacities.streams::used);
    CapacityMetrics.publish(capacities.all(), meters);
  }

  private void gauge(String name, Supplier<Number> value) {
    Gauge.builder(name, value).register(meters);
  }

  @Override
  public String version() {
    return MaintenanceEndpoint.VERSION;
  }

  @Override
  public CompletableFuture<String> trouble(boolean withAlarms) {
    return store
        .status()
        .thenApply(Reply::getStatus)
        .thenApply(status -> {
          if (status.getImporting()) {
            return "IMPORT NOT FINISHED";
          }
          return withAlarms && store.isFull(status) ? "ALARM NOSPACE" : "";
        })
        .orTimeout(HEALTH_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> "RAFT NO LEADER");
  }

  @Override
  public String metrics() {
    return meters.scrape();
  }

  private Counter handled(MethodDescriptor<?, ?> method, Status.Code code) {
    String type = method.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream");
    return Counter.builder("grpc_server_handled_total")
        .tag("grpc_code", nameInGo(code))
        .tag("grpc_method", String.valueOf(method.getBareMethodName()))
        .tag("grpc_service", String.valueOf(method.getServiceName()))
        .tag("grpc_type", type)
        .register(meters);
  }

  private static String nameInGo(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      default ->
          Arrays.stream(code.name().split("_"))
              .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.joining());
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return next.startCall(
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            handled(call.getMethodDescriptor(), status.getCode()).increment();
            super.close(status, trailers);
          }
        },
        headers);
  }
}
