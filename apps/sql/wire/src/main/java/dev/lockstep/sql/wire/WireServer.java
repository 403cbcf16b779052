package dev.lockstep.sql.wire;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.sql.client.SqlClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
  private static final int CANCEL = 80_877_102;
  private static final int TLS = 80_877_103;
  private static final int GSSAPI = 80_877_104;

  /**
   * What a server needs besides its clients.
   *
   * @param port 0 takes a free one
   * @param timeout for each statement
   * @param isolation null gives PostgreSQL's, or REPEATABLE READ in a database from an earlier
   *     release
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
        database = Database.of(login, options);
      }
      return database;
    }
  }

  private final List<Account> accounts;
  private final ServerSocket listener;
  private final SecureRandom random = new SecureRandom();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  private final Capacity strangers = new Capacity("strangers", STRANGERS_MAX);
  private final Capacity requests;
  private final Capacity kept;
  private final Capacity answers;

  /** By their process id and secret key together. */
  private final Map<Long, Backend> backends = new ConcurrentHashMap<>();

  private final AtomicInteger processIds = new AtomicInteger();

  /** The level of transactions that name none. */
  public enum Isolation {
    READ_COMMITTED,
    REPEATABLE_READ
  }

  /**
   * Starts to serve. The first login also stands for every user name that no other has.
   *
   * @throws SQLException if the group does not answer the first, or does not run PostgreSQL
   */
  public WireServer(List<Login> logins, Options options) throws IOException, SQLException {
    requests = new Capacity("requests", options.memoryBytes);
    kept = new Capacity("kept", options.memoryBytes);
    answers = new Capacity("answers", options.memoryBytes);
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
    start("lockstep-wire", this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  private static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        Capacity.Claim stranger = strangers.claim(socket.getInetAddress(), () -> close(socket));
        stranger.displace(1);
        sockets.add(socket);
        start("lockstep-wire-session", () -> serve(socket, stranger));
      } catch (IOException e) {
        LOG.debug("no connection was accepted: {}", e.toString());
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    }
  }

  private void serve(Socket socket, Capacity.Claim stranger) {
    try (socket;
        stranger) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(LOGIN_MILLIS);
      Link link = new Link(socket);
      try {
        converse(socket, link, stranger);
      } catch (SQLException e) {
        link.report('E', Errors.fields("FATAL", e));
      } catch (BufferUnderflowException e) {
        link.report(
            'E', Errors.fields("FATAL", Errors.malformed("a message is shorter than its fields")));
      } catch (RuntimeException e) {
        LOG.warn("a connection failed: {}", e.toString());
        LOG.debug("its stack trace", e);
        link.report(
            'E',
            Errors.fields(
                "FATAL", Errors.of("XX000", "internal error; the front's log has the reason")));
      }
      link.flush();
    } catch (IOException e) {
      LOG.debug("a connection ended: {}", e.toString());
    } finally {
      sockets.remove(socket);
    }
  }

  private void converse(Socket socket, Link link, Capacity.Claim stranger)
      throws IOException, SQLException {
    FrontendMessage startup = link.startup();
    int code = startup.int32();
    for (int declined = 0; declined < 2 && (code == TLS || code == GSSAPI); declined++) {
      link.decline();
      startup = link.startup();
      code = startup.int32();
    }
    if (code == CANCEL) {
      Backend backend = backends.get(startup.body().getLong());
      if (backend != null) {
        backend.cancel();
      }
      return;
    }
    Map<String, String> parameters = negotiate(link, code, startup);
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
    stranger.close();
    link.allow(
        database.messageBytes(),
        new Memory(requests, kept, answers, account.user, () -> close(socket)));
    int processId = processIds.incrementAndGet();
    long key = (long) processId << Integer.SIZE | Integer.toUnsignedLong(random.nextInt());
    try (Backend backend =
        new Backend(database, link, new Settings(database, parameters), processId)) {
      backends.put(key, backend);
      link.begin('R').int32(0).send();
      link.begin('K').int32(processId).int32((int) key).send();
      backend.run();
    } finally {
      backends.remove(key);
      link.releaseAll();
      account.room.release();
    }
  }

  /**
   * Returns the startup parameters. A client that asks for more than protocol 3.0 is told what it
   * gets.
   */
  private static Map<String, String> negotiate(Link link, int version, FrontendMessage startup)
      throws IOException, SQLException {
    if (version >>> 16 != 3) {
      throw Errors.unsupported("unsupported frontend protocol; the server supports 3.0");
    }
    Map<String, String> parameters = new LinkedHashMap<>();
    for (String name = startup.string(); !name.isEmpty(); name = startup.string()) {
      parameters.put(name, startup.string());
    }
    List<String> extensions =
        parameters.keySet().stream().filter(name -> name.startsWith("_pq_.")).toList();
    if ((version & 0xffff) != 0 || !extensions.isEmpty()) {
      Link.Outgoing answer = link.begin('v').int32(3 << 16).int32(extensions.size());
      extensions.forEach(answer::string);
      extensions.forEach(parameters::remove);
      answer.send();
    }
    return parameters;
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("a socket did not close: {}", e.toString());
    }
  }

  /** Closes all connections, which rolls back their transactions. */
  @Override
  public void close() {
    close(listener);
    sockets.forEach(WireServer::close);
  }
}
