package dev.lockstep.replica;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.api.StoredValues;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.network.Transports;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.assembly.BuilderSetup;
import dev.lockstep.replica.assembly.ReplicaServer;
import dev.lockstep.replica.clients.DirectQueryServer;
import dev.lockstep.replica.execution.ReplicaHost;
import dev.lockstep.replica.execution.ValueCheck;
import dev.lockstep.replica.log.ReplicaStorage;
import dev.lockstep.storage.ReplicaLog;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a service (the papers' ServiceReplica). Runs from {@link Builder#start} until
 * {@link #close}, or until it stops by itself because its disk fails or more than f replicas are
 * faulty; any number may run in one process. Its methods may be called by any thread.
 *
 * <pre>{@code
 * ReplicaDirectory directory = ReplicaDirectory.open(Path.of("cluster/replica-0"));
 * try (ServiceReplica replica = ServiceReplica.builder(directory, new Counter()).start()) {
 *   replica.whenStopped().join();
 * }
 * }</pre>
 */
public final class ServiceReplica implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceReplica.class);

  private static final long HAND_OVER_NANOS = 1_000_000_000;

  private final int id;
  public final ReplicaServer parts;
  private final CompletableFuture<Void> retired;

  private ServiceReplica(int id, ReplicaServer parts, CompletableFuture<Void> retired) {
    this.retired = retired;
    this.id = id;
    this.parts = parts;
  }

  /** Begins a replica. The service is {@link Recoverable}, so that it can be checkpointed. */
  public static <S extends Executable & Recoverable> Builder builder(
      ClusterConfig cluster, ReplicaSettings settings, ReplicaCredentials credentials, S service) {
    return new Builder(cluster, settings, credentials, service, service);
  }

  /**
   * Begins the replica of a folder that {@code lockstep init} or {@code lockstep view add} made. It
   * finds the group by the views that the folder knows. If it is removed from the group, it
   * {@linkplain ReplicaDirectory#retire retires} the folder.
   */
  public static <S extends Executable & Recoverable> Builder builder(
      ReplicaDirectory directory, S service) {
    return builder(directory.cluster(), directory.settings(), directory.credentials(), service)
        .in(directory);
  }

  /**
   * As {@link #builder(ReplicaDirectory, Executable)}, for a service that needs its {@link
   * ServiceHost}. The factory is called now, and once more for {@link Builder#another}, with a
   * scratch folder.
   */
  public static <S extends Executable & Recoverable> Builder hosting(
      ReplicaDirectory directory, Function<ServiceHost, S> factory) {
    return hosting(directory.cluster(), directory.settings(), directory.credentials(), factory)
        .in(directory);
  }

  /** As {@link #hosting(ReplicaDirectory, Function)}, for a configuration that is made in code. */
  public static <S extends Executable & Recoverable> Builder hosting(
      ClusterConfig cluster,
      ReplicaSettings settings,
      ReplicaCredentials credentials,
      Function<ServiceHost, S> factory) {
    ReplicaStorage.prepare(settings);
    ReplicaHost primary = ReplicaHost.primary(cluster, settings, credentials);
    ReplicaHost scratch = ReplicaHost.scratch(cluster, settings, credentials);
    Builder builder;
    try {
      builder = builder(cluster, settings, credentials, factory.apply(primary));
    } catch (Throwable e) {
      primary.release();
      throw e;
    }
    builder.hosts = List.of(primary, scratch);
    return builder.another(() -> factory.apply(scratch));
  }

  public static Executable innermost(Executable service) {
    return service instanceof ServiceWrapper wrapper ? innermost(wrapper.inner()) : service;
  }

  /** Settings of a replica. Not thread-safe. What it has gathered is for {@link BuilderSetup}. */
  public static final class Builder {
    public final ClusterConfig cluster;
    public final ReplicaSettings settings;
    public final ReplicaCredentials credentials;
    public final Executable service;
    public final Recoverable state;
    public final ViewApprovals approvals;
    public Supplier<? extends Recoverable> another;
    public Replier replier;
    public RequestVerifier requestVerifier;
    public UnaryOperator<Actions> interceptor = UnaryOperator.identity();
    public boolean first;
    public List<CertifiedView> views = List.of();
    public KnownViews keptViews;
    public List<ReplicaHost> hosts = List.of();
    public UnaryOperator<Executable> decorator = UnaryOperator.identity();
    public InstantSource clock = InstantSource.system();
    public MeterRegistry meters;
    public String acceptedCode;
    public boolean acceptsFindings;
    public boolean storeOnDisk;
    Function<ServiceHost, ? extends Executable> earlierCode;
    private ReplicaDirectory directory;

    private Builder(
        ClusterConfig cluster,
        ReplicaSettings settings,
        ReplicaCredentials credentials,
        Executable service,
        Recoverable state) {
      this.cluster = Objects.requireNonNull(cluster, "cluster");
      storeOnDisk = ReservedParameters.isStoreOnDisk(cluster.parameters());
      this.settings = Objects.requireNonNull(settings, "settings");
      this.credentials = Objects.requireNonNull(credentials, "credentials");
      this.service = Objects.requireNonNull(service, "service");
      this.state = state;
      approvals = new ViewApprovals(cluster);
      replier = service instanceof Replier own ? own : null;
      requestVerifier = service instanceof RequestVerifier own ? own : null;
    }

    /** The service without its wrappers. */
    public Executable innermost() {
      return ServiceReplica.innermost(service);
    }

    private Builder in(ReplicaDirectory folder) {
      directory = folder;
      return keepingViews(folder.views());
    }

    /**
     * Shows the replica's metrics in this registry too, with the tags {@code cluster} and {@code
     * replica}, until the replica is closed. The registry stays the caller's to close.
     */
    public Builder meterRegistry(MeterRegistry registry) {
      meters = Objects.requireNonNull(registry, "registry");
      return this;
    }

    /**
     * The wall clock from which the group's time is taken: for tests. Timeouts do not follow it.
     */
    public Builder clock(InstantSource source) {
      clock = Objects.requireNonNull(source, "source");
      return this;
    }

    /**
     * Puts something between the replica and the service's commands: for tests that check or trace
     * them. Snapshots and the service's other interfaces are used directly. A decorated service is
     * never executed tentatively.
     */
    public Builder decorator(UnaryOperator<Executable> around) {
      decorator = Objects.requireNonNull(around, "around");
      return this;
    }

    /** The service's guard, for a {@link #decorator} that repeats commands on a copy. */
    public ManagedService.Approvals approvals() {
      return approvals;
    }

    /**
     * Decides what leaves for whom when a command was executed; by default the service if it is a
     * {@link Replier} too, else the command's result is the reply.
     */
    public Builder replier(Replier replier) {
      this.replier = replier;
      return this;
    }

    /**
     * Looks at commands before they are ordered; by default the service if it is a {@link
     * RequestVerifier} too (which other threads then call), else all are welcome.
     */
    public Builder requestVerifier(RequestVerifier verifier) {
      requestVerifier = verifier;
      return this;
    }

    /**
     * Makes more instances of the service, in their first state. The first checkpoint that the
     * replica takes is then read back into one before it counts, and what that one writes is
     * compared: a state that cannot be restored, or not wholly, stops the replica while the log
     * still reaches back, and not its start years later. Takes the memory of a second state for as
     * long.
     */
    public Builder another(Supplier<? extends Recoverable> supplier) {
      another = supplier;
      return this;
    }

    /**
     * Lets one version of the service's code change the results of the commands in the log. Without
     * this, {@link #start} refuses such code. All replicas must start from the same checkpoint, or
     * their states will differ. The results of an {@link dev.lockstep.api.Attesting} service in a
     * Byzantine group never change.
     *
     * @param code the fingerprint that the refusal names; other code is still checked
     */
    public Builder acceptChangedResults(String code) {
      acceptedCode = Objects.requireNonNull(code, "code");
      return this;
    }

    /**
     * The code that ran last, for a replica that is {@linkplain #hosting hosting}. If the code has
     * changed, it must read each {@linkplain StoredValues stored value} as this one does. Without
     * this, it must give back the stored bytes, which says nothing about fields that they lack.
     */
    public Builder earlierCode(Function<ServiceHost, ? extends Executable> factory) {
      earlierCode = Objects.requireNonNull(factory, "factory");
      return this;
    }

    /** Null if that code is not known, or cannot run any more. */
    public StoredValues earlierValues() {
      try {
        return earlierCode == null || hosts.isEmpty()
            ? null
            : ValueCheck.of(earlierCode.apply(hosts.get(1)));
      } catch (RuntimeException | LinkageError e) {
        LOG.warn("replica {}: its earlier code cannot run: {}", settings.id(), e.toString());
        return null;
      }
    }

    /**
     * Starts new code although the check of its bytecode finds that replicas could get different
     * data. The findings remain as warnings. Prefer {@link dev.lockstep.api.Deterministic}.
     */
    public Builder acceptFindings() {
      acceptsFindings = true;
      return this;
    }

    /**
     * Says that this replica has never run: for one whose folder {@code init} did not make, when
     * its group is made. Nobody else can know. Without it such a replica counts as one that forgot
     * its votes (RULES 27): it learns from the others before it votes again, else it could
     * contradict itself.
     */
    public Builder firstStart() {
      first = true;
      return this;
    }

    /**
     * Says which views the group has had: for a replica that joins it, or comes back with nothing,
     * when those whom the configuration names may not be there any more.
     */
    public Builder views(List<CertifiedView> chain) {
      views = List.copyOf(chain);
      return this;
    }

    /** As {@link #views}, and adds each later view to their file, which a restore reads. */
    public Builder keepingViews(KnownViews known) {
      keptViews = known;
      return views(known.chain());
    }

    /**
     * Puts something between the protocol core and the world: for tests that need a replica that
     * lies. Runs on the protocol loop.
     */
    public Builder interceptor(UnaryOperator<Actions> interceptor) {
      this.interceptor = interceptor;
      return this;
    }

    /**
     * Starts the replica: it listens, and takes part as soon as enough others do.
     *
     * @throws IOException if an address cannot be bound, the log cannot be opened, or new code is
     *     not deterministic or changes stored values or the results of commands in the log
     */
    public ServiceReplica start() throws IOException {
      ReplicaServer parts;
      try {
        settings.checkAgainst(cluster);
        requireOwnKeys();
        DirectQueryServer.requireRoom(service, cluster.limits());
        if (first && settings.data().isPresent() && !ReplicaLog.exists(settings.data().get())) {
          ReplicaLog.create(settings.data().get(), cluster.configurationDigest(), settings.id());
        }
        parts = new ReplicaServer(this);
      } catch (Throwable e) {
        hosts.forEach(ReplicaHost::release);
        throw e;
      }
      try {
        parts.start();
      } catch (Throwable e) {
        parts.release();
        throw e;
      }
      CompletableFuture<Void> retired =
          directory == null ? parts.retired() : parts.retired().thenRunAsync(this::retire);
      ServiceReplica replica = new ServiceReplica(settings.id(), parts, retired);
      replica.announce(cluster);
      return replica;
    }

    private void retire() {
      try {
        directory.retire();
      } catch (IOException e) {
        LOG.error("{} cannot be retired; destroy its signing-key.pem by hand", directory.path(), e);
      }
    }

    private void requireOwnKeys() {
      ClusterConfig.Member member = cluster.member(settings.id());
      if (!credentials.signingPublicKey().equals(member.signingKey())) {
        throw new IllegalArgumentException(notOurs("signing"));
      }
      if (cluster.tls() && !credentials.tlsPin().equals(member.tlsPin())) {
        throw new IllegalArgumentException(notOurs("TLS"));
      }
    }

    private String notOurs(String key) {
      return "the "
          + key
          + " key of replica "
          + settings.id()
          + " is not the one that the cluster configuration names; use the keys that were made"
          + " together with it";
    }
  }

  private void announce(ClusterConfig cluster) {
    View view = cluster.view();
    LOG.info(
        "replica {}: {} of cluster {} (configuration {}) with {} replicas, f = {}, {}; peers at {}, clients at {}, {},"
            + " signatures by {}; Lockstep {}",
        id,
        view.mode().name().toLowerCase(Locale.ROOT),
        cluster.name(),
        cluster.configurationDigest(),
        view.size(),
        view.faults(),
        parts.started(),
        peerAddress(),
        clientAddress(),
        Transports.description(),
        parts.describeSignatures(),
        BuildInfo.description());
    if (!cluster.tls()) {
      LOG.warn(
          "replica {}: connections are NOT protected: anybody who reaches the ports can pretend to"
              + " be any replica or client; for experiments only",
          id);
    } else if (cluster.isOpen()) {
      LOG.warn("replica {}: the cluster is open: anybody who reaches the port can be a client", id);
    }
  }

  public int id() {
    return id;
  }

  /** The view in force, as far as this replica has come. */
  public View view() {
    return parts.status().view();
  }

  /** Where it listens to other replicas. */
  public InetSocketAddress peerAddress() {
    return parts.peerAddress();
  }

  /** Where it listens to clients. */
  public InetSocketAddress clientAddress() {
    return parts.clientAddress();
  }

  /** Where its admin endpoint is, or null. */
  public InetSocketAddress adminAddress() {
    return parts.adminAddressOrNull();
  }

  /** Its metrics, to be added to or read. */
  public MeterRegistry metrics() {
    return parts.metrics().registry();
  }

  /** Tells where the other replicas are, when their ports were not known at the start. */
  public void setPeers(ClusterConfig moved) {
    parts.setPeers(moved);
  }

  /**
   * Completes with the reason when the replica has stopped by itself, or was closed: on a thread of
   * its own, on which it may be closed.
   */
  public CompletableFuture<String> whenStopped() {
    return parts.stopped().copy();
  }

  /**
   * Completes when it was removed from the group and the others have all that they need of it. It
   * may be closed then; as long as it is not, it tells clients who ask where the group is now.
   *
   * <p>Destroy its signing key then, unless it was built from a {@link ReplicaDirectory} and does
   * so itself: the keys of a quorum of an old view can mislead clients that missed the change.
   */
  public CompletableFuture<Void> whenRetired() {
    return retired.copy();
  }

  /**
   * What it says of itself now. If its protocol thread does not answer within two seconds, that it
   * is stopped.
   */
  public ReplicaStatus status() {
    return parts.status().ask();
  }

  /**
   * Has another replica lead if this one does, so that no client waits for a timeout when it is
   * closed. Returns when that is so, or after a second.
   */
  public void handOver() {
    parts.handOver();
    long deadline = System.nanoTime() + HAND_OVER_NANOS;
    ReplicaStatus now = status();
    while (now.isLive()
        && (now.leader() == id || now.state() == ReplicaStatus.State.CHANGING_LEADER)
        && System.nanoTime() < deadline) {
      LockSupport.parkNanos(HAND_OVER_NANOS / 100);
      now = status();
    }
  }

  /**
   * Stops, after everything that was decided here has been executed. Waits for its threads, also
   * when it is interrupted; only a service that closes its own replica cannot wait.
   */
  @Override
  public void close() {
    parts.release();
  }
}
