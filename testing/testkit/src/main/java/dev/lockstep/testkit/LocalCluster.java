package dev.lockstep.testkit;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Replier;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.Sealer;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Durability;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.DiskVoteFiles;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.ViewApprovals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A cluster of real replicas in this JVM, on free ports of the loopback interface, with keys that
 * exist in memory only. Unless it is {@linkplain Builder#onDisk on disk}, a replica that is killed
 * forgets everything and, when it is restarted, learns it again from the others; and each replica
 * holds its last two checkpoints in memory: twice what the service writes to a snapshot.
 *
 * <pre>{@code
 * try (LocalCluster<Counter> cluster = LocalCluster.of(4, 1, Counter::new)) {
 *   byte[] reply = cluster.client().invokeOrdered(command);
 *   cluster.kill(0);
 *   ...
 * }
 * }</pre>
 *
 * <p>Not thread-safe; the proxies that it makes are.
 *
 * @param <S> the service
 */
public final class LocalCluster<S extends Executable & Recoverable> implements AutoCloseable {
  private final Builder<S> settings;
  private final Findings findings;
  private final InstantSource clock;
  private final ClusterKeys keys;
  private final List<ManagerKey> managers;
  private final List<ReplicaCredentials> credentials = new ArrayList<>();
  private final List<ServiceReplica> replicas = new ArrayList<>();
  private final Map<Integer, S> services = new HashMap<>();
  private final List<ServiceProxy> proxies = new ArrayList<>();
  private final TestSeals seals = new TestSeals();
  private ClusterConfig config;
  private ServiceProxy first;
  private GroupManager manager;

  private LocalCluster(Builder<S> settings) {
    this.settings = settings;
    keys = ClusterKeys.generate(settings.replicas);
    managers = settings.managed ? List.of(keys.manager()) : List.of();
    findings = new Findings(settings.checks);
    ClusterConfig.Builder cluster =
        ClusterConfig.builder("local")
            .local(keys)
            .quota(0) // a test that wants one gives its parameter
            .managers(managers, managers.size())
            .mode(settings.mode)
            .faults(settings.faults)
            .limits(settings.limits)
            .checkpointPeriod(settings.checkpointPeriod)
            .tls(settings.tls);
    settings.parameters.forEach(cluster::parameter);
    config = cluster.build();
    clock = settings.clock == null ? InstantSource.system() : settings.clock;
    try {
      for (int id = 0; id < settings.replicas; id++) {
        credentials.add(keys.replicas().get(id));
        ServiceReplica replica = start(id, UnaryOperator.identity(), false);
        replicas.add(replica);
        config =
            config.withPorts(
                id, replica.peerAddress().getPort(), replica.clientAddress().getPort());
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    replicas.forEach(replica -> replica.setPeers(config));
  }

  private ServiceReplica start(int id, UnaryOperator<Actions> interceptor, boolean again) {
    try {
      List<WatchedHost> hosts = new ArrayList<>();
      ServiceReplica.Builder builder =
          ServiceReplica.hosting(
                  config,
                  replicaSettings(id, again),
                  credentials.get(id),
                  host -> {
                    hosts.add(new WatchedHost(host, host.isStoreOnDisk()));
                    services.put(id, settings.service.apply(hosts.get(0)));
                    return services.get(id);
                  })
              .another(null)
              .clock(clock)
              .interceptor(interceptor)
              .views(manager == null ? List.of() : manager.chain());
      if (settings.replier != null) {
        builder.replier(settings.replier);
      }
      if (settings.requestVerifier != null) {
        builder.requestVerifier(settings.requestVerifier);
      }
      if (!settings.checks.isEmpty()) {
        check(builder, services.get(id), hosts.get(0));
      }
      return again ? builder.start() : builder.firstStart().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ReplicaSettings replicaSettings(int id, boolean again) throws IOException {
    ReplicaSettings embedded = ReplicaSettings.embedded(id);
    Optional<Path> data = dataOf(id);
    if (data.isPresent() && !again) {
      Files.createDirectories(settings.disk);
      Files.createDirectory(data.get()); // refuses the files of another cluster
      new DiskVoteFiles().create(data.get(), config.configurationDigest(), id);
    }
    ReplicaConfig.Budgets usual =
        data.isPresent() ? ReplicaConfig.Budgets.defaults() : embedded.budgets();
    return new ReplicaSettings(
        id,
        data,
        embedded.bind(),
        embedded.adminHost(),
        embedded.adminPort(),
        data.isPresent() ? Durability.DURABLE : embedded.durability(),
        settings.timing,
        settings.budgets == null ? usual : settings.budgets);
  }

  private Optional<Path> dataOf(int replica) {
    return Optional.ofNullable(settings.disk).map(disk -> disk.resolve("replica-" + replica));
  }

  private void check(ServiceReplica.Builder builder, S service, WatchedHost host) {
    CheckedService<S> checked =
        new CheckedService<>(
            service,
            host,
            settings.service,
            ((ViewApprovals) builder.approvals())::prepare,
            findings);
    builder.decorator(plain -> checked.executable());
    if (settings.replier != null) {
      builder.replier(checked.replier(settings.replier));
    } else if (service instanceof Replier own) {
      builder.replier(checked.replier(own));
    }
  }

  /** Starts a Byzantine fault-tolerant cluster (n >= 3f+1) with the defaults. */
  public static <S extends Executable & Recoverable> LocalCluster<S> of(
      int replicas, int faults, Supplier<S> service) {
    return builder(replicas, faults, service).start();
  }

  /** Begins a cluster with other settings. */
  public static <S extends Executable & Recoverable> Builder<S> builder(
      int replicas, int faults, Supplier<S> service) {
    return new Builder<>(replicas, faults, host -> service.get());
  }

  /** Begins a cluster of a service that needs its {@link ServiceHost}. */
  public static <S extends Executable & Recoverable> Builder<S> hosting(
      int replicas, int faults, Function<ServiceHost, S> service) {
    return new Builder<>(replicas, faults, service);
  }

  /**
   * Settings of a cluster.
   *
   * @param <S> the service
   */
  public static final class Builder<S extends Executable & Recoverable> {
    /** Small, because decisions that are not in memory any more are nowhere. */
    private static final long DEFAULT_CHECKPOINT_PERIOD = 1_000;

    private final int replicas;
    private final int faults;
    private final Function<ServiceHost, S> service;
    private final Map<String, String> parameters = new HashMap<>();
    private final Set<ServiceCheck> checks = EnumSet.noneOf(ServiceCheck.class);
    private TestClock clock;
    private Path disk;
    private View.Mode mode = View.Mode.BYZANTINE;
    private Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    private ReplicaConfig.Timing timing = ReplicaConfig.Timing.defaults();
    private long checkpointPeriod = DEFAULT_CHECKPOINT_PERIOD;
    private ReplicaConfig.Budgets budgets;
    private boolean tls = true;
    private boolean managed;
    private Replier replier;
    private RequestVerifier requestVerifier;

    private Builder(int replicas, int faults, Function<ServiceHost, S> service) {
      this.replicas = replicas;
      this.faults = faults;
      this.service = service;
    }

    /** Replicas only crash, and do not lie: n >= 2f+1. */
    public Builder<S> crashOnly() {
      mode = View.Mode.CRASH;
      return this;
    }

    /** Cluster-wide limits, and whether clients sign their requests. */
    public Builder<S> limits(Limits limits) {
      this.limits = limits;
      return this;
    }

    /** Patience of the replicas. */
    public Builder<S> timing(ReplicaConfig.Timing timing) {
      this.timing = timing;
      return this;
    }

    /** What one client or peer can make a replica hold. */
    public Builder<S> budgets(ReplicaConfig.Budgets budgets) {
      this.budgets = budgets;
      return this;
    }

    /** Instances between two checkpoints of one replica; 1,000 unless told otherwise. */
    public Builder<S> checkpointPeriod(long instances) {
      checkpointPeriod = instances;
      return this;
    }

    /** The group can be changed, see {@link LocalCluster#manager} and {@link LocalCluster#join}. */
    public Builder<S> managed() {
      managed = true;
      return this;
    }

    /** Connections without protection: a little quicker to start. */
    public Builder<S> withoutTls() {
      tls = false;
      return this;
    }

    /** One replier for all replicas, instead of the service if it is one. */
    public Builder<S> replier(Replier replier) {
      this.replier = replier;
      return this;
    }

    /** One verifier for all replicas, instead of the service if it is one. */
    public Builder<S> requestVerifier(RequestVerifier verifier) {
      requestVerifier = verifier;
      return this;
    }

    /** Gives the service a parameter; see {@link ServiceHost#parameters}. */
    public Builder<S> parameter(String key, String value) {
      parameters.put(key, value);
      return this;
    }

    /** Replicas and clients take the time from this clock. Timeouts still run in real time. */
    public Builder<S> clock(TestClock testClock) {
      clock = testClock;
      return this;
    }

    /**
     * Replicas keep durable logs and checkpoints in new subfolders of this folder, so that even all
     * of them can be killed and restarted. The folder is the caller's to delete.
     */
    public Builder<S> onDisk(Path folder) {
      disk = folder;
      return this;
    }

    /**
     * Keeps the service's store on disk, as {@code init --store disk} does. Needs lockstep-rocksdb.
     */
    public Builder<S> storeOnDisk() {
      return parameter(ReservedParameters.STORE, ReservedParameters.DISK);
    }

    /**
     * Runs all {@link ServiceCheck}s around each command. {@link LocalCluster#verify} and {@link
     * LocalCluster#close} then throw an {@link AssertionError} for the first command that failed
     * one. The checks take snapshots and make more service objects: keep the state small.
     */
    public Builder<S> checked() {
      checks.addAll(EnumSet.allOf(ServiceCheck.class));
      return this;
    }

    /** As {@link #checked}, without some checks. */
    public Builder<S> checkedExcept(ServiceCheck... omitted) {
      checked();
      List.of(omitted).forEach(checks::remove);
      return this;
    }

    /** Starts all replicas. */
    public LocalCluster<S> start() {
      return new LocalCluster<>(this);
    }
  }

  /** What clients of this cluster need to know. */
  public ClusterConfig config() {
    return config;
  }

  /** The keys that approve commands of a managed service; empty unless the group is managed. */
  public List<ManagerKey> managerKeys() {
    return managers;
  }

  /** Changes the group, if it is managed. */
  public GroupManager manager() {
    if (manager == null) {
      manager = new GroupManager(config, newClient(), managers);
    }
    return manager;
  }

  /**
   * Starts another replica, which is nobody yet: the {@link #manager} has to make it a learner.
   *
   * @return how views name it
   */
  public View.Member join() {
    int id = replicas.size();
    manager();
    credentials.add(ReplicaCredentials.generate("replica-" + id));
    config =
        config.withJoined(
            new ClusterConfig.Member(
                id,
                "127.0.0.1",
                0,
                0,
                1,
                credentials.get(id).tlsPin(),
                credentials.get(id).signingPublicKey()));
    ServiceReplica replica = start(id, UnaryOperator.identity(), false);
    replicas.add(replica);
    config =
        config.withPorts(id, replica.peerAddress().getPort(), replica.clientAddress().getPort());
    return Contact.toView(config.member(id));
  }

  /** A proxy with an identity of its own, the same one at each call. Closed with the cluster. */
  public ServiceProxy client() {
    if (first == null) {
      first = newClient();
    }
    return first;
  }

  /** Another proxy, with an identity of its own. Closed with the cluster. */
  public ServiceProxy newClient() {
    return newClient(ClientSettings.defaults());
  }

  /** Another proxy with other settings. */
  public ServiceProxy newClient(ClientSettings clientSettings) {
    ServiceProxy proxy =
        ServiceProxy.builder(config, newCredentials())
            .settings(clientSettings)
            .sealer(sealerOf(keys.authority()))
            .clock(clock)
            .build();
    proxies.add(proxy);
    return proxy;
  }

  /** Another proxy, whose client has this name and these roles. Closed with the cluster. */
  public ServiceProxy enrol(String name, String... roles) {
    return enrol(authority(), name, ClientAuthority.LONG, roles);
  }

  ClientAuthority authority() {
    return keys.authority();
  }

  ServiceProxy enrol(ClientAuthority authority, String name, Duration life, String... roles) {
    ClientCredentials credentials =
        authority.issue(config.clusterDigest(), name, life, List.of(roles));
    ServiceProxy proxy =
        ServiceProxy.builder(config, credentials).sealer(sealerOf(authority)).clock(clock).build();
    proxies.add(proxy);
    return proxy;
  }

  private Sealer sealerOf(ClientAuthority authority) {
    return seals.of(
        Organisations.of(config.view(), authority.certificate())
            .map(Organisation::name)
            .orElse(""));
  }

  /** Credentials of a client with the role {@code admin}. */
  public ClientCredentials newCredentials() {
    return keys.authority()
        .issue(
            config.clusterDigest(),
            "client-" + proxies.size(),
            ClientAuthority.LONG,
            List.of(Access.ADMIN));
  }

  /** The service of a replica as it is: another thread may be changing it. */
  public S service(int replica) {
    return services.get(replica);
  }

  /** A replica; null while it is killed. */
  public ServiceReplica replica(int replica) {
    return replicas.get(replica);
  }

  /** Stops a replica. Without a disk it forgets everything, as if its machine had been lost. */
  public void kill(int replica) {
    ServiceReplica victim = replicas.set(replica, null);
    if (victim != null) {
      victim.close();
    }
  }

  /** Stops a replica and deletes its files, as if its disk had been lost. */
  public void wipe(int replica) {
    kill(replica);
    dataOf(replica).filter(Files::exists).ifPresent(FileTrees::delete);
  }

  /** Starts a killed replica again, with a new service. */
  public void restart(int replica) {
    restart(replica, UnaryOperator.identity());
  }

  /** Starts a killed replica again, with something between it and the world that may lie. */
  public void restart(int replica, UnaryOperator<Actions> interceptor) {
    if (replicas.get(replica) != null) {
      throw new IllegalStateException("replica " + replica + " runs; kill it first");
    }
    replicas.set(replica, start(replica, interceptor, true));
  }

  /**
   * Throws an {@link AssertionError} if a command has failed a check so far.
   *
   * @throws IllegalStateException if the cluster is not {@linkplain Builder#checked checked}
   */
  public void verify() {
    if (settings.checks.isEmpty()) {
      throw new IllegalStateException("nothing is checked; call checked() on the builder");
    }
    findings.verify();
  }

  /** Stops everything. Then throws as {@link #verify} does, unless that has thrown before. */
  @Override
  public void close() {
    proxies.forEach(ServiceProxy::close);
    for (ServiceReplica replica : replicas) {
      if (replica != null) {
        replica.close();
      }
    }
    findings.verifyUnlessReported();
  }
}
