package dev.lockstep.config;

import static dev.lockstep.config.Yaml.line;
import static dev.lockstep.config.Yaml.quoted;

import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A {@link ReplicaSettings} as YAML. Timing and budgets may be left out, and then have defaults.
 *
 * @param cluster where the cluster's file is
 */
record ReplicaFile(Path cluster, ReplicaSettings settings) {
  private static final Map<String, Durability> DURABILITY =
      new TreeMap<>(
          Map.of(
              "durable", Durability.DURABLE,
              "memory", Durability.MEMORY,
              "async", Durability.ASYNC));

  /** Paths in the file are relative to the folder that it is in. */
  static ReplicaFile read(Path file) throws IOException {
    Section top = Section.read(file, RulesVersion.NEWEST);
    Path cluster = top.path("cluster");
    int id = top.integer("id");
    Path data = top.path("data");
    String bind = top.string("bind");
    Section admin = top.section("admin");
    String adminHost = admin.string("host");
    int adminPort = admin.port("port");
    admin.end();
    Durability durability = top.oneOf("durability", DURABILITY);
    Timing timing = top.has("timing") ? timing(top.section("timing")) : Timing.defaults();
    Budgets budgets = top.has("budgets") ? budgets(top.section("budgets")) : Budgets.defaults();
    long cache =
        top.has("store")
            ? storeCache(top.section("store"))
            : ReplicaSettings.DEFAULT_STORE_CACHE_BYTES;
    Duration stuckAfter =
        top.has("service")
            ? stuckAfter(top.section("service"))
            : ReplicaSettings.DEFAULT_STUCK_AFTER;
    top.end();
    return new ReplicaFile(
        cluster,
        top.checked(() ->
            new ReplicaSettings(
                id,
                Optional.of(data),
                bind,
                adminHost,
                adminPort,
                durability,
                timing,
                budgets,
                RevokedClients.NONE,
                cache,
                stuckAfter)));
  }

  private static Duration stuckAfter(Section service) throws IOException {
    long usual = TimeUnit.MICROSECONDS.convert(ReplicaSettings.DEFAULT_STUCK_AFTER);
    long micros = service.quantity("stuck-after", Units.DURATION, usual);
    service.end();
    return Duration.of(micros, ChronoUnit.MICROS);
  }

  private static long storeCache(Section store) throws IOException {
    long bytes =
        store.quantity("cache-bytes", Units.SIZE, ReplicaSettings.DEFAULT_STORE_CACHE_BYTES);
    store.end();
    return bytes;
  }

  private static Timing timing(Section timing) throws IOException {
    Timing defaults = Timing.defaults();
    Timing read =
        new Timing(
            timing.quantity("request-timeout", Units.DURATION, defaults.requestTimeout()),
            timing.integer("timeout-doublings", defaults.timeoutDoublings()),
            timing.quantity("status-period", Units.DURATION, defaults.statusPeriod()),
            timing.quantity("fetch-period", Units.DURATION, defaults.fetchPeriod()),
            timing.quantity("batch-pause", Units.DURATION, defaults.batchPause()));
    timing.end();
    return read;
  }

  private static Budgets budgets(Section budgets) throws IOException {
    Budgets defaults = Budgets.defaults();
    budgets.drop("client-requests", "client-bytes"); // release 0.1 wrote them into each file
    Budgets read =
        new Budgets(
            budgets.integer("peer-requests", defaults.peerRequests()),
            budgets.quantity("peer-bytes", Units.SIZE, defaults.peerBytes()),
            budgets.quantity("log-bytes", Units.SIZE, defaults.logBytes()),
            budgets.quantity("transfer-rate", Units.SIZE, defaults.transferBytes()));
    budgets.end();
    return read;
  }

  /** {@link #write}, and the optional sections. */
  String effective() {
    return withoutStore() + store() + service();
  }

  /**
   * With the paths as they are. Earlier releases refuse the keys {@code store} and {@code service},
   * so they have no default line.
   */
  String write() {
    return withoutStore()
        + (settings.storeCacheBytes() == ReplicaSettings.DEFAULT_STORE_CACHE_BYTES ? "" : store())
        + (settings.stuckAfter().equals(ReplicaSettings.DEFAULT_STUCK_AFTER) ? "" : service());
  }

  private String service() {
    String value = Units.DURATION.format(TimeUnit.MICROSECONDS.convert(settings.stuckAfter()));
    return "\nservice:\n"
        + line("  stuck-after", value, "until a running command makes the replica not ready")
        + "\n";
  }

  private String store() {
    return "\nstore:\n"
        + line(
            "  cache-bytes",
            Units.SIZE.format(settings.storeCacheBytes()),
            "caches and write buffers of a store on disk")
        + "\n";
  }

  private String withoutStore() {
    Path data =
        settings
            .data()
            .orElseThrow(() -> new IllegalArgumentException("a replica with files has a folder"));
    Timing timing = settings.timing();
    Budgets budgets = settings.budgets();
    return """
    # One replica of a Lockstep cluster. Its private keys are beside
    # this file; keep them secret. Paths are relative to this file.

    %s
    %s
    %s
    %s

    admin:  # health, status and metrics, for everybody who can reach it
    %s
    %s

    # durable: synced before each vote; nothing is lost even if all machines lose power.
    # memory:  written but not synced; a killed process forgets nothing, a machine may.
    # async:   like memory, and synced in the background.
    %s

    timing:
    %s
    %s
    %s
    %s
    %s

    budgets:  # what one peer can make this replica hold
    %s
    %s
    %s
    %s
    """
        .formatted(
            line("cluster", quoted(cluster.toString()), ""),
            line("id", settings.id(), "which of the cluster's replicas"),
            line("data", quoted(data.toString()), "the folder for log and checkpoints"),
            line("bind", quoted(settings.bind()), "listen address for peers and clients"),
            line("  host", quoted(settings.adminHost()), ""),
            line("  port", settings.adminPort(), ""),
            line("durability", settings.durability().name().toLowerCase(Locale.ROOT), ""),
            line(
                "  request-timeout",
                Units.DURATION.format(timing.requestTimeout()),
                "until a request is forwarded; as long again until a leader change"),
            line(
                "  timeout-doublings",
                timing.timeoutDoublings(),
                "how often it may double while leaders change without progress"),
            line(
                "  status-period",
                Units.DURATION.format(timing.statusPeriod()),
                "interval of the heartbeat"),
            line(
                "  fetch-period",
                Units.DURATION.format(timing.fetchPeriod()),
                "until another replica is asked for missing data"),
            line(
                "  batch-pause",
                Units.DURATION.format(timing.batchPause()),
                "how long a leader lets a batch fill while another is in flight"),
            line("  peer-requests", budgets.peerRequests(), ""),
            line("  peer-bytes", Units.SIZE.format(budgets.peerBytes()), ""),
            line(
                "  log-bytes",
                Units.SIZE.format(budgets.logBytes()),
                "decisions in memory; older ones are read from the log"),
            line(
                "  transfer-rate",
                Units.SIZE.format(budgets.transferBytes()),
                "decisions and checkpoints that one peer may fetch per second"));
  }
}
