package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.http.Probes;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What probes and Prometheus ask a gateway, under etcd's names. It counts the calls. */
@NullMarked
final class Monitoring implements Probes, ServerInterceptor {
  private static final long HEALTH_SECONDS = 3;
  private static final String HANDLED = "grpc_server_handled_total";
  private static final List<Status.Code> CODES = List.of(Status.Code.values());

  private final StoreClient store;
  private final WatchHub hub;
  private final StreamLimits streams;
  private final Map<MethodDescriptor<?, ?>, AtomicLongArray> handled = new ConcurrentHashMap<>();

  Monitoring(StoreClient store, WatchHub hub, StreamLimits streams) {
    this.store = store;
    this.hub = hub;
    this.streams = streams;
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
        .thenApply(
            status -> {
              if (status.getImporting()) {
                return "IMPORT NOT FINISHED";
              }
              return withAlarms && store.isFull(status) ? "ALARM NOSPACE" : "";
            })
        .orTimeout(HEALTH_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> "RAFT NO LEADER");
  }

  /** The store's figures are those of the last heartbeat, so this works without a quorum. */
  @Override
  public String metrics() {
    StoreStatus status = store.lastStatus();
    Map<String, Long> gauges = new LinkedHashMap<>();
    gauges.put("etcd_server_has_leader", store.isSilent() || store.revision() == 0 ? 0L : 1L);
    gauges.put("etcd_server_quota_backend_bytes", status.getQuotaBytes());
    gauges.put("etcd_mvcc_db_total_size_in_bytes", status.getUsedBytes());
    gauges.put("etcd_mvcc_db_total_size_in_use_in_bytes", status.getUsedBytes());
    gauges.put("etcd_debugging_mvcc_keys_total", status.getKeys());
    gauges.put("etcd_debugging_mvcc_current_revision", store.revision());
    gauges.put("etcd_debugging_mvcc_compact_revision", Math.max(0, status.getCompactRevision()));
    gauges.put("etcd_debugging_mvcc_watcher_total", (long) hub.watcherCount());
    gauges.put("lockstep_etcd_leases", status.getLeases());
    gauges.put("lockstep_etcd_full", store.isFull(status) ? 1L : 0L);
    gauges.put("lockstep_etcd_streams", (long) streams.streams());
    StringBuilder text = new StringBuilder();
    gauges.forEach(
        (name, value) -> text.append("# TYPE " + name + " gauge\n" + name + " " + value + "\n"));
    text.append("# TYPE " + HANDLED + " counter\n");
    handled.forEach((method, counts) -> CODES.forEach(code -> append(text, method, code, counts)));
    return text.toString();
  }

  private static void append(
      StringBuilder text, MethodDescriptor<?, ?> method, Status.Code code, AtomicLongArray counts) {
    long count = counts.get(code.value());
    if (count > 0) {
      String type = method.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream");
      text.append(
          "%s{grpc_code=\"%s\",grpc_method=\"%s\",grpc_service=\"%s\",grpc_type=\"%s\"} %s\n"
              .formatted(
                  HANDLED,
                  nameInGo(code),
                  method.getBareMethodName(),
                  method.getServiceName(),
                  type,
                  count));
    }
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
    AtomicLongArray counts =
        handled.computeIfAbsent(
            call.getMethodDescriptor(), method -> new AtomicLongArray(CODES.size()));
    return next.startCall(
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            counts.incrementAndGet(status.getCode().value());
            super.close(status, trailers);
          }
        },
        headers);
  }
}
