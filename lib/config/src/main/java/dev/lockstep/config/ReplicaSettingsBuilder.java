package dev.lockstep.config;

import dev.lockstep.protocol.replica.ReplicaConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Makes {@link ReplicaSettings}. Not thread-safe. */
@NullMarked
public final class ReplicaSettingsBuilder {
  private final int id;
  private final RevokedClients revoked;
  private Optional<Path> data;
  private boolean hasStorage = true;
  private Durability durability;
  private String bind;
  private String adminHost;
  private int adminPort;
  private long requestTimeoutMicros;
  private int timeoutDoublings;
  private long statusPeriodMicros;
  private long fetchPeriodMicros;
  private long batchPauseMicros;
  private int peerRequests;
  private long peerBytes;
  private long logBytes;
  private long transferBytes;
  private long storeCacheBytes;
  private Duration stuckAfter;

  ReplicaSettingsBuilder(ReplicaSettings from) {
    id = from.id();
    revoked = from.revoked();
    data = from.data();
    durability = from.durability();
    bind = from.bind();
    adminHost = from.adminHost();
    adminPort = from.adminPort();
    requestTimeoutMicros = from.timing().requestTimeout();
    timeoutDoublings = from.timing().timeoutDoublings();
    statusPeriodMicros = from.timing().statusPeriod();
    fetchPeriodMicros = from.timing().fetchPeriod();
    batchPauseMicros = from.timing().batchPause();
    peerRequests = from.budgets().peerRequests();
    peerBytes = from.budgets().peerBytes();
    logBytes = from.budgets().logBytes();
    transferBytes = from.budgets().transferBytes();
    storeCacheBytes = from.storeCacheBytes();
    stuckAfter = from.stuckAfter();
  }

  /** Leaves the choice between a folder and memory to the program. */
  ReplicaSettingsBuilder withoutStorage() {
    hasStorage = false;
    return this;
  }

  /** Keeps the log and the checkpoints in this folder, and syncs each vote. */
  public ReplicaSettingsBuilder data(Path folder) {
    return data(folder, Durability.DURABLE);
  }

  /** Keeps the log and the checkpoints in this folder. */
  public ReplicaSettingsBuilder data(Path folder, Durability mode) {
    data = Optional.of(folder);
    durability = mode;
    hasStorage = true;
    return this;
  }

  /** Keeps nothing on disk. The state is lost when all replicas stop. */
  public ReplicaSettingsBuilder inMemory() {
    data = Optional.empty();
    durability = Durability.MEMORY;
    hasStorage = true;
    return this;
  }

  /** The address at which the replica listens to peers and clients. */
  public ReplicaSettingsBuilder bind(String value) {
    bind = value;
    return this;
  }

  /** The address of the admin endpoint. */
  public ReplicaSettingsBuilder adminHost(String value) {
    adminHost = value;
    return this;
  }

  /** The port of the admin endpoint: 0 for any free one, or {@link ReplicaSettings#NO_ADMIN}. */
  public ReplicaSettingsBuilder adminPort(int value) {
    adminPort = value;
    return this;
  }

  /** A request is forwarded after this long, and the leader is replaced after as long again. */
  public ReplicaSettingsBuilder requestTimeout(Duration duration) {
    requestTimeoutMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How often timeouts may double while leaders change without progress. */
  public ReplicaSettingsBuilder timeoutDoublings(int value) {
    timeoutDoublings = value;
    return this;
  }

  /** The time between two heartbeats. */
  public ReplicaSettingsBuilder statusPeriod(Duration duration) {
    statusPeriodMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How long to wait for missing data before another replica is asked. */
  public ReplicaSettingsBuilder fetchPeriod(Duration duration) {
    fetchPeriodMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How long a leader waits for a batch to fill; zero proposes immediately. */
  public ReplicaSettingsBuilder batchPause(Duration duration) {
    batchPauseMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** Requests held that only one peer has reported. */
  public ReplicaSettingsBuilder peerRequests(int value) {
    peerRequests = value;
    return this;
  }

  /** Bytes of requests held that only one peer has reported. */
  public ReplicaSettingsBuilder peerBytes(long value) {
    peerBytes = value;
    return this;
  }

  /** Bytes of delivered decisions kept in memory. */
  public ReplicaSettingsBuilder logBytes(long value) {
    logBytes = value;
    return this;
  }

  /** Bytes per second that one peer may fetch of decisions and checkpoints. */
  public ReplicaSettingsBuilder transferBytes(long value) {
    transferBytes = value;
    return this;
  }

  /** Bytes outside the heap for the caches and write buffers of a store on disk. */
  public ReplicaSettingsBuilder storeCacheBytes(long value) {
    storeCacheBytes = value;
    return this;
  }

  /** How long one command or read may run before the replica is not ready. */
  public ReplicaSettingsBuilder stuckAfter(Duration duration) {
    stuckAfter = duration;
    return this;
  }

  /**
   * Makes the settings.
   *
   * @throws IllegalArgumentException with a sentence if a value is out of range
   */
  public ReplicaSettings build() {
    Rule.require(
        hasStorage,
        "the replica has no place for its data; give it a folder with data(), or call inMemory()");
    return new ReplicaSettings(
        id,
        data,
        bind,
        adminHost,
        adminPort,
        durability,
        new ReplicaConfig.Timing(
            requestTimeoutMicros,
            timeoutDoublings,
            statusPeriodMicros,
            fetchPeriodMicros,
            batchPauseMicros),
        new ReplicaConfig.Budgets(peerRequests, peerBytes, logBytes, transferBytes),
        revoked,
        storeCacheBytes,
        stuckAfter);
  }
}
