package dev.lockstep.config;

import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.RulesVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What one replica is told besides the cluster. Nothing of this changes what is valid. Immutable.
 *
 * @param id which member of the cluster it is
 * @param data the folder for its log and checkpoints; empty if it keeps nothing on disk
 * @param bind the address at which it listens to peers and clients
 * @param adminHost the address of the admin endpoint
 * @param adminPort the port of the admin endpoint; 0 for any free one, {@link #NO_ADMIN} for none
 * @param revoked clients that it does not let in
 * @param storeCacheBytes what a store on disk may take outside the heap, for caches and write
 *     buffers
 * @param stuckAfter how long one command or read may run before the replica is not ready
 */
public record ReplicaSettings(
    int id,
    Optional<Path> data,
    String bind,
    String adminHost,
    int adminPort,
    Durability durability,
    ReplicaConfig.Timing timing,
    ReplicaConfig.Budgets budgets,
    RevokedClients revoked,
    long storeCacheBytes,
    Duration stuckAfter) {

  /** The default of {@link #stuckAfter}. */
  public static final Duration DEFAULT_STUCK_AFTER = Duration.ofSeconds(30);

  /** The default of {@link #storeCacheBytes}. */
  public static final long DEFAULT_STORE_CACHE_BYTES = 128L << 20;

  private static final long MIN_STORE_CACHE_BYTES = 8L << 20;
  private static final long MAX_STORE_CACHE_BYTES = 1L << 40;

  /** An admin port that is none. */
  public static final int NO_ADMIN = -1;

  private static final String LOOPBACK = "127.0.0.1";
  private static final int MAX_PORT = 65_535;
  private static final int MAX_DOUBLINGS = 20;
  private static final long MILLISECOND = 1000L;
  private static final long MIN_TRANSFER_RATE = 64 << 10;
  private static final long MAX_TRANSFER_RATE = 1L << 40;
  private static final long HOUR = 3600L * 1_000_000;

  /** Refuses values that make no sense, with a sentence that says which. */
  public ReplicaSettings {
    Rule.range("id", id, 0, Integer.MAX_VALUE);
    Rule.require(!bind.isBlank(), "bind is empty but must be an address of this machine");
    Rule.require(!adminHost.isBlank(), "admin.host is empty but must be an address");
    Rule.range("admin.port", adminPort, NO_ADMIN, MAX_PORT);
    micros("timing.request-timeout", timing.requestTimeout());
    Rule.range("timing.timeout-doublings", timing.timeoutDoublings(), 0, MAX_DOUBLINGS);
    micros("timing.status-period", timing.statusPeriod());
    micros("timing.fetch-period", timing.fetchPeriod());
    micros("service.stuck-after", TimeUnit.MICROSECONDS.convert(stuckAfter));
    Rule.require(
        timing.batchPause() >= 0 && timing.batchPause() <= timing.requestTimeout() / 4,
        "timing.batch-pause is "
            + timing.batchPause()
            + " us but must be 0 to a quarter of timing.request-timeout");
    Rule.range("budgets.peer-requests", budgets.peerRequests(), 1, Integer.MAX_VALUE);
    Rule.range("budgets.peer-bytes", budgets.peerBytes(), 1, Long.MAX_VALUE);
    Rule.range("store.cache-bytes", storeCacheBytes, MIN_STORE_CACHE_BYTES, MAX_STORE_CACHE_BYTES);
    Rule.range("budgets.log-bytes", budgets.logBytes(), 1, Long.MAX_VALUE);
    Rule.range(
        "budgets.transfer-rate", budgets.transferBytes(), MIN_TRANSFER_RATE, MAX_TRANSFER_RATE);
    Rule.require(
        data.isPresent() || durability == Durability.MEMORY,
        "durability must be memory when there is no folder for data");
  }

  /** With the default time after which a service is stuck. */
  public ReplicaSettings(
      int id,
      Optional<Path> data,
      String bind,
      String adminHost,
      int adminPort,
      Durability durability,
      ReplicaConfig.Timing timing,
      ReplicaConfig.Budgets budgets,
      RevokedClients revoked,
      long storeCacheBytes) {
    this(
        id,
        data,
        bind,
        adminHost,
        adminPort,
        durability,
        timing,
        budgets,
        revoked,
        storeCacheBytes,
        DEFAULT_STUCK_AFTER);
  }

  /** With the default cache for a store on disk. */
  public ReplicaSettings(
      int id,
      Optional<Path> data,
      String bind,
      String adminHost,
      int adminPort,
      Durability durability,
      ReplicaConfig.Timing timing,
      ReplicaConfig.Budgets budgets,
      RevokedClients revoked) {
    this(
        id,
        data,
        bind,
        adminHost,
        adminPort,
        durability,
        timing,
        budgets,
        revoked,
        DEFAULT_STORE_CACHE_BYTES);
  }

  /** With nobody revoked. */
  public ReplicaSettings(
      int id,
      Optional<Path> data,
      String bind,
      String adminHost,
      int adminPort,
      Durability durability,
      ReplicaConfig.Timing timing,
      ReplicaConfig.Budgets budgets) {
    this(id, data, bind, adminHost, adminPort, durability, timing, budgets, RevokedClients.NONE);
  }

  /**
   * Begins the settings of a replica on the loopback interface, without an admin endpoint. The
   * program must choose {@link ReplicaSettingsBuilder#data} or {@link
   * ReplicaSettingsBuilder#inMemory}.
   */
  public static ReplicaSettingsBuilder builder(int id) {
    return embedded(id).toBuilder().withoutStorage();
  }

  /** Begins with these settings. */
  public ReplicaSettingsBuilder toBuilder() {
    return new ReplicaSettingsBuilder(this);
  }

  /** The same, with a budget for peers that holds two of the cluster's largest requests. */
  ReplicaSettings withRoomFor(ClusterConfig cluster) {
    long twoRequests = 2L * cluster.limits().requestBytes();
    return twoRequests > budgets.peerBytes() ? toBuilder().peerBytes(twoRequests).build() : this;
  }

  /** The same, but these clients are not let in. */
  ReplicaSettings withRevoked(RevokedClients clients) {
    return new ReplicaSettings(
        id,
        data,
        bind,
        adminHost,
        adminPort,
        durability,
        timing,
        budgets,
        clients,
        storeCacheBytes,
        stuckAfter);
  }

  private static void micros(String key, long value) {
    Rule.require(
        value >= MILLISECOND && value <= HOUR,
        key + " is " + value + " us but must be 1 ms to 1 h");
  }

  /** For a replica in a process of many, that keeps nothing on disk and has no admin endpoint. */
  public static ReplicaSettings embedded(int id) {
    return new ReplicaSettings(
        id,
        Optional.empty(),
        LOOPBACK,
        LOOPBACK,
        NO_ADMIN,
        Durability.MEMORY,
        ReplicaConfig.Timing.defaults(),
        ReplicaConfig.Budgets.withoutStorage());
  }

  /**
   * For a replica with files. It listens at its host's address if that is one of the loopback
   * interface, and otherwise at all addresses: what a host is called elsewhere may not be an
   * address of its own. Its admin endpoint is on the loopback interface, at the port after that for
   * clients.
   *
   * @param data relative to the replica's folder
   */
  public static ReplicaSettings defaults(
      ClusterConfig.Member member, Path data, Durability durability) {
    return new ReplicaSettings(
        member.id(),
        Optional.of(data),
        isLoopback(member.host()) ? member.host() : member.host().contains(":") ? "::" : "0.0.0.0",
        LOOPBACK,
        member.clientPort() + 1,
        durability,
        ReplicaConfig.Timing.defaults(),
        ReplicaConfig.Budgets.defaults());
  }

  private static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost") || host.equals("::1") || host.startsWith("127.");
  }

  /**
   * Refuses settings that do not go with the cluster: that of another replica, or budgets in which
   * not even one request has room.
   *
   * @throws IllegalArgumentException with a sentence that says why
   */
  public void checkAgainst(ClusterConfig cluster) {
    Rule.require(
        cluster.everybody().anyMatch(member -> member.id() == id),
        "id is "
            + id
            + " but must be that of a replica of cluster "
            + cluster.name()
            + "; if it has joined later, it needs a newer cluster.yaml, such as that of a backup");
    int rules = ReservedParameters.rulesVersion(cluster.parameters());
    Rule.require(
        RulesVersion.isKnown(rules),
        "the group runs under rules version " + rules + ", which needs a later release");
    int request = cluster.limits().requestBytes();
    room("budgets.peer-bytes", budgets.peerBytes(), request);
  }

  /** A held request counts with a little more than its operation. */
  private static void room(String key, long bytes, int request) {
    long least = request + 1024L;
    Rule.require(
        bytes >= least,
        key
            + " is "
            + bytes
            + " bytes but must be at least "
            + least
            + ", the cluster's limits.request-bytes and 1024");
  }
}
