package dev.lockstep.sql.server;

import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Generations;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.Outcomes;
import dev.lockstep.sql.server.commit.SkippedCommands;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.session.SessionPort;
import dev.lockstep.sql.server.session.SessionRights;
import dev.lockstep.sql.server.session.SqlEndpoint;
import dev.lockstep.sql.server.state.DatabaseBroken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a replicated database: an engine, the service on top of it, and the port for
 * sessions. Runs until it is closed, or until {@link #whenDone} says why it cannot go on; whoever
 * runs it then starts another one; {@link Ending#kind} says whether what is on the disk can be of
 * use to it. Safe for any number of threads.
 */
public final class SqlReplica implements AutoCloseable {
  /** The warning in the status of a replica whose database is not that of its peers. */
  public static final String DIFFERS =
      "its database DIFFERS from those of other replicas; 'lockstep sql verify DIR' names the tables";

  private static final Logger LOG = LoggerFactory.getLogger(SqlReplica.class);
  private static final long FOLLOW_MILLIS = 500;

  /** How long a removed replica tells clients where the group is now. */
  private static final int GRACE_SECONDS = 10;

  /**
   * Why a replica ended.
   *
   * @param reason for people
   */
  public record Ending(Kind kind, String reason) {
    /** What follows from it. */
    public enum Kind {
      /** It was told to. */
      CLOSED,
      /** Its database does not work. With another one it can go on from its own log. */
      BROKEN,
      /** Its database is not what that of the others is. It must forget everything. */
      DIVERGED,
      /** The replica itself stopped, for example because its disk failed. */
      STOPPED
    }
  }

  private final Engine engine;
  private final Set<String> skipped;
  private SqlService service;
  private volatile Migration migrationOrNull;
  private final ServiceReplica replica;
  private final SqlEndpoint endpoint;
  private final SessionPort port;
  private final CompletableFuture<ServiceReplica> started = new CompletableFuture<>();
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();
  private boolean released;

  private SqlReplica(Builder builder) throws IOException {
    ClusterConfig cluster = builder.cluster;
    int id = builder.settings.id();
    engine = builder.engine;
    skipped = builder.skipped;
    ReplicaSigner signer = new ReplicaSigner(builder.credentials);
    ClusterVerifier verifier = cluster.verifier();
    LongFunction<byte[]> clusterAt =
        instance ->
            Generations.nameOfRequests(cluster.domains(), instance)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    Verification.Checker checker =
        new Verification.Checker() {
          @Override
          public boolean isValid(int replica, byte[] statement, byte[] signature) {
            return cluster.view().contains(replica)
                && verifier.replica(replica, statement, new Bytes(signature));
          }

          @Override
          public boolean isValid(Bytes key, byte[] statement, byte[] signature) {
            return verifier.key(key, statement, new Bytes(signature));
          }
        };
    Verification verification =
        new Verification(
            id,
            cluster.view().faults(),
            clusterAt,
            statement -> signer.sign(statement).array(),
            checker);
    SqlService.Observer observer =
        new SqlService.Observer() {
          @Override
          public void onBroken(String reason) {
            ending.complete(new Ending(Ending.Kind.BROKEN, reason));
          }

          @Override
          public void onDiverged(String reason) {
            ending.complete(new Ending(Ending.Kind.DIVERGED, reason));
          }

          @Override
          public void onStopped(String reason) {
            ending.complete(new Ending(Ending.Kind.STOPPED, reason));
          }
        };

    Function<ServiceHost, Service> hosted =
        host -> {
          host(host, builder, verification, observer);
          if (builder.earlierOrNull == null) {
            return service;
          }
          migrationOrNull =
              new Migration(
                  service,
                  builder.earlierOrNull,
                  new EarlierDatabase.Host(
                      id,
                      cluster.view().size(),
                      cluster.view().faults(),
                      clusterAt,
                      checker,
                      builder.settings.data(),
                      host.directory(),
                      skipped,
                      observer));
          return migrationOrNull;
        };
    ReplicaDirectory folder = builder.folderOrNull;
    List<CertifiedView> views = folder == null ? List.of() : folder.views().chain();
    View known = views.isEmpty() ? cluster.view() : views.get(views.size() - 1).view();
    ServiceReplica.Builder inner =
        folder == null
            ? ServiceReplica.hosting(cluster, builder.settings, builder.credentials, hosted)
            : ServiceReplica.hosting(folder, hosted);
    inner.another(null).interceptor(builder.interceptor); // there is only one database
    inner.storeOnDisk |= builder.earlierOrNull != null; // whose cluster.yaml cannot say so
    SessionRights rights = new SessionRights(known);
    endpoint = new SqlEndpoint(service.workspaces(), verification, rights, builder.answersPass);
    verification.sendTo(endpoint::send);
    port =
        new SessionPort(
            cluster, builder.settings, builder.credentials, endpoint, builder.sessionPort);
    try {
      port.follow(known);
      replica = builder.first ? inner.firstStart().start() : inner.start();
      rights.follow(replica);
      started.complete(replica);
    } finally {
      if (!started.isDone()) {
        closeServices();
      }
    }
    replica
        .whenStopped()
        .thenAccept(reason -> ending.complete(new Ending(Ending.Kind.STOPPED, reason)));
    replica
        .whenRetired()
        .thenRunAsync(
            () -> ending.complete(new Ending(Ending.Kind.STOPPED, "it has left the group")),
            CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS));
  }

  private void host(
      ServiceHost host, Builder builder, Verification verification, SqlService.Observer observer) {
    try {
      SkippedCommands.write(host.directory(), skipped); // where backups find them
      service =
          new SqlService(
              host.replica(),
              builder.cluster.view().size(),
              engine,
              Storage.of(host.store(), host.directory()),
              builder.sql,
              verification,
              observer,
              new Outcomes(builder.settings.data().orElse(null), skipped));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (SQLException e) {
      throw new DatabaseBroken("the database of replica " + host.replica() + " cannot be used", e);
    }
    service.hostOn(host);
    host.runInBackground(this::followViews);
  }

  private void closeServices() {
    port.close();
    if (migrationOrNull != null) {
      migrationOrNull.close();
    }
    service.close();
  }

  private void followViews() {
    try {
      for (ServiceReplica running = started.get(); ; Thread.sleep(FOLLOW_MILLIS)) {
        port.follow(running.view());
      }
    } catch (IOException | ExecutionException e) {
      ending.complete(
          new Ending(Ending.Kind.STOPPED, "it cannot listen to sessions: " + e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Begins the replica of a folder. It follows the views there, and retires the folder when it is
   * removed.
   */
  public static Builder builder(ReplicaDirectory folder, Engine engine) {
    Builder builder =
        new Builder(folder.cluster(), folder.settings(), folder.credentials(), engine);
    builder.folderOrNull = folder;
    return builder;
  }

  /** Begins a replica. */
  public static Builder builder(
      ClusterConfig cluster,
      ReplicaSettings settings,
      ReplicaCredentials credentials,
      Engine engine) {
    return new Builder(cluster, settings, credentials, engine);
  }

  /** Settings of a replica. Not thread-safe. */
  public static final class Builder {
    private final ClusterConfig cluster;
    private final ReplicaSettings settings;
    private final ReplicaCredentials credentials;
    private final Engine engine;
    private SqlSettings sql = SqlSettings.defaults();
    private int sessionPort;
    private ReplicaDirectory folderOrNull;
    private Set<String> skipped = Set.of();
    private EarlierDatabase.Opener earlierOrNull;
    private boolean first;
    private UnaryOperator<SessionMessage.Answer> answersPass = UnaryOperator.identity();
    private UnaryOperator<Actions> interceptor = UnaryOperator.identity();

    private Builder(
        ClusterConfig cluster,
        ReplicaSettings settings,
        ReplicaCredentials credentials,
        Engine engine) {
      this.cluster = Objects.requireNonNull(cluster, "cluster");
      this.settings = Objects.requireNonNull(settings, "settings");
      this.credentials = Objects.requireNonNull(credentials, "credentials");
      this.engine = Objects.requireNonNull(engine, "engine");
    }

    /** What must be the same on all replicas. */
    public Builder sql(SqlSettings settingsOfAll) {
      sql = settingsOfAll;
      return this;
    }

    /** Commands to leave out, the same on all replicas; see {@link SkippedCommands}. */
    public Builder skip(Set<String> commands) {
      if (!commands.stream().allMatch(SkippedCommands::isName)) {
        throw new IllegalArgumentException("not all of these are names of commands: " + commands);
      }
      skipped = Set.copyOf(commands);
      return this;
    }

    /** For a group that an earlier release has founded. */
    public Builder migrating(EarlierDatabase.Opener earlier) {
      earlierOrNull = earlier;
      return this;
    }

    /** Where sessions connect; 0, the default, for any free port. */
    public Builder sessionPort(int port) {
      sessionPort = port;
      return this;
    }

    /** As {@link ServiceReplica.Builder#firstStart}. */
    public Builder firstStart() {
      first = true;
      return this;
    }

    /** What every answer to a session passes on its way out; null drops it. For tests of liars. */
    public Builder answersPass(UnaryOperator<SessionMessage.Answer> through) {
      answersPass = through;
      return this;
    }

    /** As {@link ServiceReplica.Builder#interceptor}. For tests of liars. */
    public Builder interceptor(UnaryOperator<Actions> between) {
      interceptor = between;
      return this;
    }

    /**
     * Starts the replica. The engine is the replica's from here on, also if it does not start.
     *
     * @throws IOException with a sentence, if the replica or its database cannot start
     */
    public SqlReplica start() throws IOException {
      try {
        return new SqlReplica(this);
      } catch (DatabaseBroken e) {
        if (engine.isDamage(e)) {
          engine.discard();
        }
        engine.close();
        throw new IOException(e.getMessage(), e);
      } catch (IOException | RuntimeException e) {
        engine.close();
        throw e;
      }
    }
  }

  /** The replica underneath. */
  public ServiceReplica replica() {
    return replica;
  }

  /** Commands of the group's order that its database has done. */
  public long commandsDone() {
    return service.commandsDone();
  }

  /** Messages of sessions that no correct client sends, and that were dropped. */
  public long badMessages() {
    return endpoint.badMessages();
  }

  /** Where sessions connect. */
  public InetSocketAddress sessionAddress() {
    return port.address();
  }

  /** Completes when the replica cannot go on, or was closed. Close it then. */
  public CompletableFuture<Ending> whenDone() {
    return ending.copy();
  }

  @Override
  public void close() {
    ending.complete(new Ending(Ending.Kind.CLOSED, "closed"));
    synchronized (this) {
      if (released) {
        return;
      }
      released = true;
      replica.close();
      closeServices();
      engine.close();
      LOG.info("replica {}: its database is closed", replica.id());
    }
  }
}
