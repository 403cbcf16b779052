package dev.lockstep.replica.health;

import dev.lockstep.network.CertificateWatch;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.replica.BuildInfo;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.runtime.MeterMirror;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaCounters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Locale;

/** The metrics of one replica: what its counters count, and where it stands. Any thread. */
public final class ReplicaMetrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** Null unless the application gave a registry. */
  private volatile MeterMirror mirror;

  public void bind(
      ReplicaCounters counters, NetworkCounters network, ProtocolLoop protocol, FreeSpace space) {
    counters.bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    for (NetworkCounters.Event event : NetworkCounters.Event.values()) {
      FunctionCounter.builder("lockstep.network.events", network, counts -> counts.total(event))
          .description("Network events, by kind")
          .tag("event", event.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    Gauge.builder("lockstep.build.info", () -> 1)
        .description("The release that runs")
        .tags("version", BuildInfo.version(), "commit", BuildInfo.commit())
        .register(registry);
    Gauge.builder("lockstep.disk.free.bytes", space, FreeSpace::bytes)
        .description("Free space in the data folder")
        .register(registry);
    Gauge.builder("lockstep.regency", protocol, loop -> loop.status().regency()).register(registry);
    Gauge.builder("lockstep.last.delivered", protocol, loop -> loop.status().lastDelivered())
        .register(registry);
    Gauge.builder("lockstep.pending.requests", protocol, loop -> loop.status().pendingRequests())
        .register(registry);
    Gauge.builder("lockstep.clock.right", protocol, loop -> loop.status().hasRightClock() ? 1 : 0)
        .description("1 while the replica's clock agrees with those of the others, else 0")
        .register(registry);
    Gauge.builder(
            "lockstep.time.ahead.seconds",
            protocol,
            loop -> Math.max(0, loop.status().timeAheadMicros()) / 1e6)
        .description("How far the group's time is ahead of the replica's clock")
        .register(registry);
    Gauge.builder("lockstep.transfer.pieces", protocol, loop -> loop.status().transfer().pieces())
        .description("Pieces of the checkpoint that is being transferred; 0 if there is none")
        .register(registry);
    Gauge.builder(
            "lockstep.transfer.pieces.done",
            protocol,
            loop -> loop.status().transfer().piecesDone())
        .description("Pieces of that checkpoint that have arrived")
        .register(registry);
    Gauge.builder(
            "lockstep.heap.used.bytes",
            Runtime.getRuntime(),
            jvm -> jvm.totalMemory() - jvm.freeMemory())
        .description("Heap in use in this process, garbage included")
        .register(registry);
    Gauge.builder("lockstep.heap.max.bytes", Runtime.getRuntime(), Runtime::maxMemory)
        .description("Heap that this process may use")
        .register(registry);
  }

  public void watch(CertificateWatch certificates) {
    Gauge.builder(
            "lockstep.client.certificate.remaining.seconds",
            certificates,
            CertificateWatch::secondsLeft)
        .description("Time until the first certificate of a connected client expires")
        .register(registry);
  }

  /** To be added to or read. */
  public MeterRegistry registry() {
    return registry;
  }

  /** Shows the meters in another registry too, until this is closed. */
  public void mirror(MeterMirror other) {
    mirror = other;
    other.addAll(registry);
  }

  /** All of them, as Prometheus reads them. */
  public String scrape() {
    return registry.scrape();
  }

  @Override
  public void close() {
    if (mirror != null) {
      mirror.removeAll();
    }
    registry.close();
  }
}
