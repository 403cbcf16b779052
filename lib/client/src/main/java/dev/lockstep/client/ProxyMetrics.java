package dev.lockstep.client;

import dev.lockstep.network.NetworkCounters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The meters of a proxy. Micrometer is optional, so this class is loaded only when it is used. */
@NullMarked
final class ProxyMetrics {
  private record Kind(boolean read, String outcome) {}

  private final MeterRegistry registry;
  private final Tags tags;
  private final List<Meter> live = new ArrayList<>();
  private final Map<Kind, Timer> timers = new ConcurrentHashMap<>();

  ProxyMetrics(
      MeterRegistry registry,
      String cluster,
      UUID client,
      Supplier<Number> inFlight,
      NetworkCounters network) {
    this.registry = registry;
    tags = Tags.of("cluster", cluster, "client", client.toString());
    live.add(
        Gauge.builder("lockstep.proxy.in.flight", inFlight)
            .description("Calls that are queued or in flight")
            .tags(tags)
            .register(registry));
    for (NetworkCounters.Event event : NetworkCounters.Event.values()) {
      live.add(
          FunctionCounter.builder(
                  "lockstep.proxy.network.events", network, each -> each.total(event))
              .description("Events on the connections to the replicas, by kind")
              .tags(tags.and("event", lower(event)))
              .register(registry));
    }
  }

  /** Times the call from now until it ends. */
  @SuppressWarnings("FutureReturnValueIgnored") // the caller has the same future
  void observe(Call call) {
    long start = System.nanoTime();
    call.future.whenComplete((result, failure) ->
        timers
            .computeIfAbsent(
                new Kind(call.read, failure == null ? "success" : Call.outcome(failure)),
                this::timer)
            .record(System.nanoTime() - start, TimeUnit.NANOSECONDS));
  }

  private Timer timer(Kind kind) {
    return Timer.builder("lockstep.proxy.calls")
        .description("Calls that have ended, by kind and outcome")
        .tags(tags.and("kind", kind.read ? "unordered" : "ordered", "outcome", kind.outcome))
        .register(registry);
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Removes the meters that read this proxy. The timers keep their totals. */
  synchronized void close() {
    live.forEach(registry::remove);
    live.clear();
  }
}
