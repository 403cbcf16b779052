package dev.lockstep.sql.testkit;

import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.network.Endpoint;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.DiskVoteFiles;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.client.SqlVerification;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.SqlReplica;
import dev.lockstep.sql.server.SqlSettings;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A replicated database in this JVM: real replicas on free ports of the loopback interface, each
 * with a database of its own, on a PostgreSQL server that this JVM starts from the local
 * installation. Nothing of the group is written to disk, unless it is given a {@linkplain
 * Builder#folder folder}. A replica whose database breaks, or is proved to be another one than that
 * of the others, is started again with an empty one and learns its content from them.
 *
 * <pre>{@code
 * try (LocalSqlCluster cluster = LocalSqlCluster.start();
 *     SqlSession session = cluster.client().openSession()) {
 *   session.execute(SqlStatement.of("CREATE TABLE t (id INT PRIMARY KEY)"));
 * }
 * }</pre>
 *
 * <p>Safe for any number of threads.
 */
public final class LocalSqlCluster implements AutoCloseable {
  private static final int MANAGER_SECONDS = 100;

  /** How long a replica may take to do what others have done. */
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The advisory lock that {@link #checkpoint} takes and releases to have commands ordered. */
  private static final long FILLER_LOCK = Long.MAX_VALUE;

  private final Builder settings;
  private final ClusterKeys keys;
  private final SqlReplica[] replicas;
  private final Engine[] engines;
  private final int[] starts;
  private final int[] sessionPorts;

  /** Not guarded: who ends a replica waits for threads that ask here. */
  private final List<UnaryOperator<SessionMessage.Answer>> lies = new CopyOnWriteArrayList<>();

  private final List<String> endings = new ArrayList<>();
  private final List<SqlClient> clients = new ArrayList<>();
  private ClusterConfig config;
  private SqlClient first;
  private boolean closed;

  private LocalSqlCluster(Builder settings) {
    this.settings = settings;
    int n = settings.replicas;
    keys = ClusterKeys.generate(n);
    replicas = new SqlReplica[n];
    engines = new Engine[n];
    starts = new int[n];
    sessionPorts = new int[n];
    ClusterConfig onHeap =
        ClusterConfig.builder("local-sql")
            .local(keys)
            .quota(settings.quota)
            .faults(settings.faults)
            .limits(settings.limits)
            .checkpointPeriod(settings.checkpointPeriod)
            .build();
    config = ReservedParameters.withStoreOnDisk(onHeap, settings.folderOrNull != null);
    try {
      for (int id = 0; id < n; id++) {
        lies.add(UnaryOperator.identity());
        start(id, false);
        sessionPorts[id] = replicas[id].sessionAddress().getPort();
        config =
            config.withPorts(
                id,
                replicas[id].replica().peerAddress().getPort(),
                replicas[id].replica().clientAddress().getPort());
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    for (SqlReplica replica : replicas) {
      replica.replica().setPeers(config);
    }
  }

  private void start(int id, boolean again) {
    engines[id] = settings.engine.apply(id);
    try {
      if (!again && settings.folderOrNull != null) {
        new DiskVoteFiles().create(folderOf(id), config.configurationDigest(), id);
      }
      SqlReplica.Builder builder =
          SqlReplica.builder(config, replicaSettings(id), keys.replicas().get(id), engines[id])
              .sql(settings.sql)
              .sessionPort(sessionPorts[id])
              .answersPass(answer -> lies.get(id).apply(answer));
      SqlReplica started = again ? builder.start() : builder.firstStart().start();
      replicas[id] = started;
      starts[id]++;
      started
          .whenDone()
          .thenAccept(ending -> {
            if (ending.kind() != SqlReplica.Ending.Kind.CLOSED) {
              new Thread(() -> replace(id, started, ending)).start();
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ReplicaSettings replicaSettings(int id) {
    ReplicaSettings embedded = ReplicaSettings.embedded(id);
    if (settings.folderOrNull == null) {
      return embedded;
    }
    return new ReplicaSettings(
        id,
        Optional.of(folderOf(id)),
        embedded.bind(),
        embedded.adminHost(),
        embedded.adminPort(),
        Durability.MEMORY,
        embedded.timing(),
        ReplicaConfig.Budgets.defaults());
  }

  private Path folderOf(int id) {
    return settings.folderOrNull.resolve("replica-" + id);
  }

  private void deleteFiles(int id) {
    if (settings.folderOrNull == null || !Files.exists(folderOf(id))) {
      return;
    }
    try (Stream<Path> files = Files.walk(folderOf(id))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What whoever runs replicas does with one that cannot go on. */
  private synchronized void replace(int id, SqlReplica ended, SqlReplica.Ending ending) {
    if (closed || replicas[id] != ended) {
      return;
    }
    endings.add(ending.reason());
    ended.close();
    if (ending.kind() == SqlReplica.Ending.Kind.DIVERGED) {
      deleteFiles(id);
    }
    start(id, true);
  }

  /** Starts four replicas, of which one may be faulty in any way. */
  public static LocalSqlCluster start() {
    return builder().start();
  }

  /** Begins a cluster with other settings. */
  public static Builder builder() {
    return new Builder();
  }

  /** Settings of a cluster. */
  public static final class Builder {
    private int replicas = 4;
    private int faults = 1;
    private IntFunction<Engine> engine = scratch(PostgresServer.scratchName());
    private SqlSettings sql = SqlSettings.defaults();
    private Limits limits = limits();
    private long checkpointPeriod = 1_000;
    private long quota;
    private Path folderOrNull;

    private Builder() {}

    private static IntFunction<Engine> scratch(String name) {
      return id -> {
        try {
          return PostgresServer.scratch(id, name).engine();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      };
    }

    private static Limits limits() {
      Limits defaults = Limits.defaults(View.RequestAuthentication.VOUCHED);
      return new Limits(
          defaults.batchRequests(),
          4 << 20,
          1 << 20,
          defaults.sessionWindow(),
          defaults.clientInFlight(),
          defaults.sessionsPerClient(),
          defaults.sessions(),
          defaults.replyCacheBytes(),
          defaults.sessionTimeoutMicros(),
          defaults.openBoundMicros(),
          defaults.clockBoundMicros(),
          defaults.authentication());
    }

    /** How many replicas, and how many of them may be faulty. */
    public Builder size(int ofReplicas, int ofFaults) {
      replicas = ofReplicas;
      faults = ofFaults;
      return this;
    }

    /** Makes the database of a replica, each time that it is started. */
    public Builder engine(IntFunction<Engine> made) {
      engine = made;
      return this;
    }

    /** What all replicas are told. */
    public Builder sql(SqlSettings settings) {
      sql = settings;
      return this;
    }

    /** The size beyond which the database does not grow; 0, the default, for none. */
    public Builder quota(long bytes) {
      quota = bytes;
      return this;
    }

    /** Instances between two checkpoints of one replica. */
    public Builder checkpointPeriod(long instances) {
      checkpointPeriod = instances;
      return this;
    }

    /**
     * Keeps logs, checkpoints and their rows in an empty folder instead of the heap, so that
     * replicas can be {@linkplain LocalSqlCluster#stop stopped} and recover from their own files.
     * Logs are not fsynced. The caller removes the folder.
     */
    public Builder folder(Path empty) {
      folderOrNull = empty;
      return this;
    }

    /** Starts all replicas. */
    public LocalSqlCluster start() {
      return new LocalSqlCluster(this);
    }
  }

  /** A client with an identity of its own, the same one at each call. Closed with the cluster. */
  public synchronized SqlClient client() {
    if (first == null) {
      first = newClient(SqlClientSettings.defaults());
    }
    return first;
  }

  /** Another client, with an identity of its own. Closed with the cluster. */
  public SqlClient newClient(SqlClientSettings clientSettings) {
    return newClient(clientSettings, List.of(Access.ADMIN));
  }

  /** Another client, which has these roles and not {@code admin}. Closed with the cluster. */
  public SqlClient enrol(String... roles) {
    return newClient(SqlClientSettings.defaults(), List.of(roles));
  }

  /** Changes the access policy with the manager's key. */
  void changeAccess(UnaryOperator<Access> edit) throws InterruptedException, TimeoutException {
    try (ServiceProxy proxy = proxy(Access.ADMIN)) {
      GroupManager manager = new GroupManager(config, proxy, List.of(keys.manager()));
      manager.refresh(MANAGER_SECONDS);
      manager.change(
          now -> now.withAccess(edit.apply(now.access().orElseThrow())), MANAGER_SECONDS);
    }
  }

  /** A new client of the group itself, which the caller closes. */
  ServiceProxy proxy(String role) {
    return ServiceProxy.builder(config, issue(null, ClientAuthority.LONG, List.of(role))).build();
  }

  /** By the group's own authority, if the given one is null. */
  synchronized ClientCredentials issue(
      ClientAuthority authorityOrNull, Duration validity, List<String> roles) {
    return (authorityOrNull == null ? keys.authority() : authorityOrNull)
        .issue(config.clusterDigest(), "client-" + clients.size(), validity, roles);
  }

  private SqlClient newClient(SqlClientSettings clientSettings, List<String> roles) {
    return newClient(clientSettings, issue(null, ClientAuthority.LONG, roles));
  }

  synchronized SqlClient newClient(
      SqlClientSettings clientSettings, ClientCredentials credentials) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int id = 0; id < sessionPorts.length; id++) {
      endpoints.add(new Endpoint(id, "127.0.0.1", sessionPorts[id]));
    }
    SqlClient client =
        SqlClient.of(config, credentials, ClientSettings.defaults(), endpoints, clientSettings);
    clients.add(client);
    return client;
  }

  /** From now on answers of a replica to sessions pass this on their way out; null drops one. */
  public void lie(int replica, UnaryOperator<SessionMessage.Answer> through) {
    lies.set(replica, through);
  }

  /**
   * Compares the databases, once all replicas say what theirs is: one that is behind, or starts
   * again, is waited for.
   */
  public static SqlVerification compareAll(SqlClient through) throws SQLException {
    long since = System.nanoTime();
    SqlVerification found = through.verify(false);
    while (!found.silent().isEmpty() && System.nanoTime() - since < CATCH_UP_NANOS) {
      found = through.verify(false);
    }
    return found;
  }

  /**
   * Changes the database of a replica behind the replica's back, as soon as the replica has done
   * all that any other one has done: what a client was told need not have come to this one yet.
   */
  public void alter(int replica, String sql, Object... parameters) throws SQLException {
    Engine engine = engineThatHasDone(replica, mostCommandsDone());
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    try {
      transaction.execute(
          sql, Arrays.stream(parameters).map(SqlParameter::of).toList(), 0, SqlStatement.Keys.NONE);
      transaction.commit();
    } finally {
      transaction.rollback();
    }
  }

  private synchronized long mostCommandsDone() {
    return Arrays.stream(replicas)
        .filter(Objects::nonNull)
        .mapToLong(SqlReplica::commandsDone)
        .max()
        .orElse(0);
  }

  private Engine engineThatHasDone(int replica, long commands) {
    long since = System.nanoTime();
    while (true) {
      synchronized (this) {
        if (replicas[replica] != null && replicas[replica].commandsDone() >= commands) {
          return engines[replica];
        }
      }
      if (System.nanoTime() - since > CATCH_UP_NANOS) {
        throw new IllegalStateException(
            "replica " + replica + " has not done what others have done");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
  }

  /** The database under a replica, to do something to it. */
  public synchronized Engine engine(int replica) {
    return engines[replica];
  }

  /** Stops a replica. It forgets everything, as if its machine had been lost. */
  public synchronized void kill(int replica) {
    stop(replica);
    deleteFiles(replica);
  }

  /** Stops a replica. It keeps its log and checkpoints if the cluster has a folder. */
  public synchronized void stop(int replica) {
    SqlReplica victim = replicas[replica];
    replicas[replica] = null;
    if (victim != null) {
      victim.close();
    }
  }

  /**
   * Orders commands that change no table until every running replica has stored a checkpoint that
   * it began after this call. This takes up to two checkpoint periods.
   *
   * @throws IllegalStateException if a replica stores none within a minute after those
   */
  public void checkpoint() throws SQLException {
    long since = System.nanoTime();
    long commands = 0;
    try (SqlSession session = client().openSession()) {
      for (Map.Entry<SqlReplica, Double> before : checkpointCounts().entrySet()) {
        // The next one to be stored may have begun before this call.
        while (checkpointsOf(before.getKey()) < before.getValue() + 2) {
          if (commands / 2 <= settings.checkpointPeriod) {
            since = System.nanoTime();
          } else if (System.nanoTime() - since > CATCH_UP_NANOS) {
            throw new IllegalStateException(
                "replica " + before.getKey().replica().id() + " has stored no checkpoint");
          }
          session.execute(SqlStatement.of("SELECT pg_try_advisory_lock(" + FILLER_LOCK + ")"));
          session.execute(SqlStatement.of("SELECT pg_advisory_unlock(" + FILLER_LOCK + ")"));
          commands += 2;
        }
      }
    }
  }

  private synchronized Map<SqlReplica, Double> checkpointCounts() {
    return Arrays.stream(replicas)
        .filter(Objects::nonNull)
        .collect(Collectors.toMap(replica -> replica, LocalSqlCluster::checkpointsOf));
  }

  private static double checkpointsOf(SqlReplica replica) {
    return replica
        .replica()
        .metrics()
        .get("lockstep.protocol.events")
        .tags("event", "checkpointed", "peer", "none")
        .functionCounter()
        .count();
  }

  /** Starts a killed or stopped replica again, with an empty database that it fills itself. */
  public synchronized void restart(int replica) {
    start(replica, true);
  }

  /** A replica; null while it is killed or stopped. */
  public synchronized SqlReplica replica(int replica) {
    return replicas[replica];
  }

  /** How often a replica was started. */
  public synchronized int starts(int replica) {
    return starts[replica];
  }

  /** Why replicas were replaced so far. */
  public synchronized List<String> endings() {
    return List.copyOf(endings);
  }

  @Override
  public void close() {
    List<SqlClient> ending;
    synchronized (this) {
      closed = true;
      ending = List.copyOf(clients);
    }
    ending.forEach(SqlClient::close);
    for (SqlReplica replica : replicas) {
      if (replica != null) {
        replica.close();
      }
    }
  }
}
