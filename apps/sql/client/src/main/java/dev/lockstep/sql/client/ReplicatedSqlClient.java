package dev.lockstep.sql.client;

import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.Need;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.network.Endpoint;
import dev.lockstep.protocol.view.View;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client of a replicated database. */
final class ReplicatedSqlClient implements SqlClient {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSqlClient.class);

  /** Replicas that contradict others cause a verification this often at most. */
  private static final long VERIFY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final long MIGRATION_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final int NOT_PLAIN_MAX = 1000;
  private static final int NOT_PLAIN_CHARACTERS_MAX = 10_000;

  private Path clusterFileOrNull;
  private byte[] clusterBytes;
  private final SecureRandom random = new SecureRandom();
  private final SqlClientSettings settings;
  private final ServiceProxy proxy;
  private final SessionLinks links;
  private final Group group;
  private final IdBlocks ids;
  private final Committee committee = new Committee(this);
  private final Notifications notifications = new Notifications(this);
  private final Set<CommitteeTransaction> transactions = ConcurrentHashMap.newKeySet();

  /** The texts that have turned out to be more than plain queries. */
  private final Set<String> notPlain = ConcurrentHashMap.newKeySet();

  private final Set<ReplicatedSession> sessions = ConcurrentHashMap.newKeySet();
  private final AtomicLong verifiedNanos = new AtomicLong(System.nanoTime() - VERIFY_PAUSE_NANOS);
  private final ExecutorService background = thread("lockstep-sql-verify");
  private final ScheduledExecutorService keeper = thread("lockstep-sql-locks");
  private final ScheduledExecutorService timer = thread("lockstep-sql-alive");
  private volatile Map<String, Object> properties;
  private volatile boolean hasLocale;
  private volatile boolean closed;

  ReplicatedSqlClient(
      ClusterConfig cluster,
      ClientCredentials credentials,
      ServiceProxy.Builder ordering,
      List<Endpoint> sessionPorts,
      SqlClientSettings settings) {
    this.settings = Objects.requireNonNull(settings, "settings");
    proxy = ordering.build();
    links = new SessionLinks(cluster, credentials, sessionPorts, this::onMessage);
    group =
        new Group(
            proxy,
            cluster.view().limits().requestBytes(),
            () -> onDissent("replicas contradicted each other"));
    ids = new IdBlocks(group, settings.idBlock(), random.nextLong());

    keeper.scheduleWithFixedDelay(
        () -> sessions.forEach(ReplicatedSession::keepLocks),
        AdvisoryLocks.KEEP_MICROS,
        AdvisoryLocks.KEEP_MICROS,
        TimeUnit.MICROSECONDS);
    timer.scheduleWithFixedDelay(this::keepAlive, 1, 1, TimeUnit.SECONDS);
  }

  private void keepAlive() {
    if (!transactions.isEmpty()) {
      committee.keepAlive();
    }
    notifications.ask();
  }

  private void onMessage(int replica, SessionMessage message) {
    if (message instanceof SessionMessage.Report report) {
      committee.onReport(replica, report);
    } else if (message instanceof SessionMessage.Notified notified) {
      notifications.onNotified(replica, notified);
    }
  }

  Committee committee() {
    return committee;
  }

  Notifications notifications() {
    return notifications;
  }

  void opened(CommitteeTransaction transaction) {
    transactions.add(transaction);
  }

  void closed(CommitteeTransaction transaction) {
    transactions.remove(transaction);
  }

  boolean isNotPlain(String sql) {
    return notPlain.contains(sql);
  }

  void noteNotPlain(String sql) {
    if (notPlain.size() >= NOT_PLAIN_MAX) {
      notPlain.clear();
    }
    if (sql.length() <= NOT_PLAIN_CHARACTERS_MAX) {
      notPlain.add(sql);
    }
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    });
  }

  SqlClientSettings settings() {
    return settings;
  }

  /** They follow the newest view that the proxy knows. */
  SessionLinks links() {
    links.follow(proxy.view());
    return links;
  }

  Group group() {
    return group;
  }

  IdBlocks ids() {
    return ids;
  }

  int faults() {
    return proxy.view().faults();
  }

  /** The members of the group. */
  List<Integer> all() {
    return proxy.view().members().stream().map(View.Member::replica).toList();
  }

  /** Not to be guessed, and not to be met by another program with this identity. */
  long newTransactionId() {
    return random.nextLong();
  }

  /**
   * A replica says something else than others: its database may be another one. Any thread.
   *
   * @param what happened, for the log
   */
  void onDissent(String what) {
    long now = System.nanoTime();
    long last = verifiedNanos.get();
    if (closed || now - last < VERIFY_PAUSE_NANOS || !verifiedNanos.compareAndSet(last, now)) {
      return;
    }
    background.execute(() -> {
      try {
        SqlVerification found = verify(allows(Need.WRITE));
        LOG.warn(
            "{}, so all databases were compared: {}",
            what,
            found.isEqual()
                ? "they are equal. Unless the statement may have several results, a replica"
                    + " lies; look for who has access to it"
                : found);
      } catch (SQLException e) {
        if (!closed) {
          LOG.warn("{}, but the databases cannot be compared", what, e);
        }
      }
    });
  }

  /** Whether the group answers within so many milliseconds. */
  boolean answers(int millis) {
    try {
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.max(1, millis));
      group.await(group.ask(new SqlCommand.Properties()), deadline);
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  Route route() {
    return new Route(this, group, ids);
  }

  void forget(ReplicatedSession session) {
    sessions.remove(session);
  }

  /** Whether it has a right, as far as the group's last answer has shown. */
  boolean allows(String right) {
    return proxy.allows(Need.all(right));
  }

  /** Throws {@code 42501} unless it has a right. It asks for the newest view before it refuses. */
  void require(String right) throws SQLException {
    if (!allows(right)) {
      learnView();
      try {
        proxy.require(Need.all(right));
      } catch (ForbiddenException e) {
        throw SqlErrors.forbidden(e);
      }
    }
  }

  private long deadline() {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.timeoutMillis());
  }

  @Override
  public SqlSession openSession() throws SQLException {
    if (closed) {
      throw SqlErrors.exception("08003", "the client is closed");
    }
    ReplicatedSession session = new ReplicatedSession(this);
    sessions.add(session);
    return session;
  }

  @Override
  public Map<String, Object> databaseProperties() throws SQLException {
    return properties(deadline());
  }

  Map<String, Object> properties(long deadline) throws SQLException {
    Map<String, Object> known = properties;
    if (known == null) {
      SqlReply reply = group.awaitAnswer(group.ask(new SqlCommand.Properties()), deadline);
      if (!(reply instanceof SqlReply.PropertiesAre are)) {
        throw Group.unexpected(reply);
      }
      known = Map.copyOf(are.values());
      properties = known;
    }
    return known;
  }

  /** Before a definition. A database without one has no text whose order could matter. */
  void recordLocale(long deadline) throws SQLException {
    if (!hasLocale) {
      try {
        group.awaitAnswer(group.ask(new SqlCommand.RecordLocale(new byte[0], Map.of())), deadline);
      } catch (SQLException e) {
        if (!Set.of("0A000", "22023").contains(e.getSQLState())) {
          throw e;
        }
        group.call(new CommonLocale(this).await(deadline), deadline);
      }
      hasLocale = true;
    }
  }

  @Override
  public boolean awaitsMigration() throws SQLException {
    try {
      learnView();
      return false;
    } catch (SQLException e) {
      if (!SqlCommand.Migrate.PENDING.equals(e.getSQLState())) {
        throw e;
      }
      return true;
    }
  }

  @Override
  public void migrate(Map<String, List<String>> replacements) throws SQLException {
    if (awaitsMigration()) {
      require(SqlCommand.DEFINE);
      CommonLocale asking = new CommonLocale(this);
      SqlCommand.RecordLocale locale = asking.await(deadline());
      if (!asking.earlier().isEmpty()) {
        throw SqlErrors.exception(
            "55000",
            "replicas "
                + asking.earlier()
                + " run an earlier release; stop them, or start them with this one");
      }
      group.call(new SqlCommand.Migrate(locale, replacements), System.nanoTime() + MIGRATION_NANOS);
    }
  }

  /** Any answer of the group tells the proxy of newer views. */
  private void learnView() throws SQLException {
    group.awaitAnswer(group.ask(new SqlCommand.Properties()), deadline());
  }

  @Override
  public SqlVerification verify(boolean repair) throws SQLException {
    learnView();
    return new Verifier(this).verify(repair, deadline());
  }

  @Override
  public void close() {
    closed = true;
    List.copyOf(sessions).forEach(ReplicatedSession::abort);
    background.shutdownNow();
    keeper.shutdownNow();
    timer.shutdownNow();

    proxy.close();
    links.close();
  }

  ReplicatedSqlClient readFrom(Path clusterFile) {
    clusterFileOrNull = clusterFile;
    clusterBytes = readClusterFile();
    return this;
  }

  @Override
  public boolean isOutdated() {
    return clusterFileOrNull != null && !Arrays.equals(clusterBytes, readClusterFile());
  }

  private byte[] readClusterFile() {
    try {
      return Files.readAllBytes(clusterFileOrNull);
    } catch (IOException e) {
      return clusterBytes; // a running program needs its folder no longer
    }
  }
}
