package dev.lockstep.fabric.admin;

import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.fabric.node.FabricNode;
import dev.lockstep.replica.ReplicaStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The health and the metrics of one process, which has a node, a frontend, or both. */
@NullMarked
public record Operations(
    @Nullable FabricNode node, @Nullable Frontend frontend, List<CertificateExpiry> certificates) {
  private static final Logger LOG = LoggerFactory.getLogger(Operations.class);

  /** The handler of the operations endpoint. */
  public OperationsApi api() {
    return new OperationsApi(this::failures, this::scrape);
  }

  /** Logs a warning for each certificate that expires soon. */
  public void warnOfExpiry() {
    certificates.forEach(each -> each.warning(Instant.now()).ifPresent(LOG::warn));
  }

  private Map<String, String> failures() {
    Map<String, String> failures = new TreeMap<>();
    if (node != null) {
      ReplicaStatus status = node.replica().status();
      if (node.whenFailed().isDone()) {
        failures.put("node", node.whenFailed().join());
      } else if (!status.isHealthy()) {
        String state = status.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        failures.put("node", "its replica is not ready (state: " + state + ")");
      }
    }
    if (frontend != null && frontend.whenFailed().isDone()) {
      failures.put("frontend", frontend.whenFailed().join());
    } else if (frontend != null && !frontend.isServing()) {
      failures.put("frontend", "it is catching up");
    }
    return failures;
  }

  /** These gauges come and go with the channels, so they are made for each request. */
  private String scrape() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    gauge(registry, "fabric_version", 1, "version", OperationsApi.version());
    for (CertificateExpiry each : certificates) {
      long seconds = each.at().getEpochSecond();
      gauge(registry, "lockstep_fabric_certificate_expiry_seconds", seconds, "role", each.role());
    }
    Map<String, Long> heights = new TreeMap<>();
    if (node != null) {
      boolean leads = node.replica().status().leader() == node.id();
      for (String channel : node.channels()) {
        long height = node.height(channel);
        heights.put(channel, height);
        // Fabric's codes: 1 active, 2 onboarding; 1 consenter, 2 follower.
        gauge(registry, "participation_status", height > 0 ? 1 : 2, "channel", channel);
        int relation = node.isMember() ? 1 : 2;
        gauge(registry, "participation_consensus_relation", relation, "channel", channel);
        gauge(registry, "consensus_BFT_is_leader", leads ? 1 : 0, "channel", channel);
        gauge(
            registry,
            "consensus_BFT_cluster_size",
            node.nodes().members().size(),
            "channel",
            channel);
      }
    }
    if (frontend != null) {
      heights.replaceAll((channel, height) -> 0L); // what peers can get counts
      heights.putAll(frontend.heights());
    }
    heights.forEach((channel, height) ->
        gauge(registry, "ledger_blockchain_height", height, "channel", channel));
    String state = registry.scrape();
    registry.close();
    return frontend == null ? state : state + frontend.trafficMetrics();
  }

  private static void gauge(MeterRegistry registry, String name, double value, String... tags) {
    Gauge.builder(name, () -> value).tags(tags).register(registry);
  }
}
