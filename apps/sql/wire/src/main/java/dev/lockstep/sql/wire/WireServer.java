package dev.lockstep.sql.wire;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SqlReply;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on 127.0.0.1 for PostgreSQL clients. Sessions of the group block, so each connection has
 * a thread.
 */
@NullMarked
public final class WireServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WireServer.class);

  /** Below the group's limit of open transactions for one client. */
  private static final int SESSIONS_MAX = 100;

  private static final int STRANGERS_MAX = 128;
  private static final int LOGIN_MILLIS = 30_000;

  /**
   * What a server needs besides its clients.
   *
   * @param port 0 takes a free one
   * @param timeout for each statement
   * @param isolation null gives PostgreSQL's, or SERIALIZABLE in a database from an early release
   * @param memoryBytes the most for messages, and as much for results and for what sessions keep
   */
  public record Options(
      int port, Duration timeout, @Nullable Isolation isolation, long memoryBytes) {
    /** Options that give each of the three a quarter of the heap. */
    public Options(int port, Duration timeout, @Nullable Isolation isolation) {
      this(port, timeout, isolation, Runtime.getRuntime().maxMemory() / 4);
    }
  }

  /**
   * A user, and the client as which it acts. The client stays the caller's to close.
   *
   * @param password in ASCII
   * @param transactionBytes the group's limit for a command
   */
  public record Login(String user, String password, SqlClient client, int transactionBytes) {}

  /** What the connections of one login share. */
  private static final class Account {
    final String user;
    final Scram scram;
    final Semaphore room = new Semaphore(SESSIONS_MAX);
    private final Login login;
    private final Options options;
    private @Nullable Database database;

    Account(Login login, Options options) {
      this.login = login;
      this.options = options;
      user = login.user;
      scram = new Scram(login.password);
    }

    /** Read at the first use, so that a client which the group refuses keeps no other out. */
    synchronized Database database() throws SQLException {
      if (database == null) {
        database =
            Database.of(
                login.client,
                login.transactionBytes,
                options.isolation != null
                    ? options.isolation
                    : Database.isolation(login.client, SqlReply.PropertiesAre.FRONT_ISOLATION),
                (int) options.timeout.toMillis());
      }
      return database;
    }
  }

  private final List<Account> accounts;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  private final Capacity strangers = new Capacity("strangers", STRANGERS_MAX);
  private final Connections connections;

  /**
   * Starts to serve. The first login also stands for every user name that no other has.
   *
   * @throws SQLException if the group does not answer the first, or does not run PostgreSQL
   */
  public WireServer(List<Login> logins, Options options) throws IOException, SQLException {
    connections = new Connections(options.memoryBytes);
    accounts = logins.stream().map(login -> new Account(login, options)).toList();
    accounts.get(0).database();
    try {
      listener =
          new ServerSocket(
              options.port(), STRANGERS_MAX, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    } catch (BindException e) {
      throw new IOException(
          "cannot listen on 127.0.0.1:" + options.port() + ": " + e.getMessage(), e);
    }
    Connections.start("lockstep-wire", this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        Capacity.Claim stranger =
            strangers.claim(socket.getInetAddress(), () -> Connections.close(socket));
        stranger.displace(1);
        sockets.add(socket);
        Connections.start("lockstep-wire-session", () -> serve(socket, stranger));
      } catch (IOException e) {
        LOG.debug("no connection was accepted: {}", e.toString());
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
  }

  private void serve(Socket socket, Capacity.Claim stranger) {
    try (stranger) {
      connections.serve(
          socket, LOGIN_MILLIS, (link, parameters) -> enter(socket, link, parameters, stranger));
    } finally {
      sockets.remove(socket);
    }
  }

  private void enter(
      Socket socket, Link link, Map<String, String> parameters, Capacity.Claim stranger)
      throws IOException, SQLException {
    Account account =
        accounts.stream()
            .filter(each -> each.user.equals(parameters.get("user")))
            .findFirst()
            .orElse(accounts.get(0));
    account.scram.authenticate(link);
    socket.setSoTimeout(0);
    Database database = account.database();
    if (!account.room.tryAcquire()) {
      throw Errors.of("53300", "sorry, too many clients already; the limit is " + SESSIONS_MAX);
    }
    try {
      stranger.close();
      link.allow(database.messageBytes(), connections.memory(account.user, socket));
      connections.run(database, link, parameters);
    } finally {
      account.room.release();
    }
  }

  /** Closes all connections, which rolls back their transactions. */
  @Override
  public void close() {
    Connections.close(listener);
    sockets.forEach(Connections::close);
  }
}
