package dev.lockstep.sql.server.engine;

import dev.lockstep.config.DurableFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.postgresql.Driver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A PostgreSQL server that belongs to this process, and ends with it. It listens on the loopback
 * interface only, to whoever knows the password in its folder.
 */
public final class PostgresServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresServer.class);

  /** Has the major version. It is written last, so a folder without it has nothing of value. */
  private static final String COMPLETE = "complete";

  private static final String PASSWORD = "password";

  /** The processes of a killed server can keep the next one from starting for a moment. */
  private static final int STARTS_MAX = 5;

  /** Stops a server when its input ends, which the death of this process brings about too. */
  private static final String GUARD = "trap '' HUP INT TERM; read -r line; kill -INT \"$0\"";

  private static final String SUPERUSER = "postgres";

  /** Who does what clients send. A superuser could read files and run programs. */
  private static final String USER = "lockstep";

  /**
   * Whatever way a statement finds to a function that may answer differently each time, it fails.
   * The exceptions are used under the replica's control.
   */
  private static final String REVOKE_VOLATILE =
      """
      DO $$ DECLARE f regprocedure; BEGIN
        FOR f IN SELECT oid FROM pg_proc WHERE provolatile = 'v'
            AND proname NOT IN ('nextval', 'setval', 'set_config', 'currval', 'lastval',
              'pg_lock_status', 'pg_advisory_xact_lock', 'pg_advisory_xact_lock_shared')
            AND prorettype <> 'trigger'::regtype AND 'internal'::regtype <> ALL (proargtypes)
        LOOP EXECUTE 'REVOKE ALL ON FUNCTION ' || f || ' FROM PUBLIC'; END LOOP;
      END $$\
      """;

  private static final String DATABASE = "lockstep";

  private static final AtomicInteger SCRATCH_DATABASES = new AtomicInteger();
  private static final Map<Integer, PostgresServer> SHARED = new HashMap<>();

  private final ServerFolder folder;
  private final String password;

  /** Its own, or one of those that {@link #scratch} makes. */
  private final String database;

  private int port;
  private Process guardOrNull;
  private volatile boolean keepsFiles;

  private PostgresServer(ServerFolder folder, String password, String database) {
    this.folder = folder;
    this.password = password;
    this.database = database;
  }

  /**
   * Makes and starts a server of the newest version, whose files closing removes. What was in the
   * folder is removed, and a server that still runs there is stopped.
   *
   * @param wantedPort where it listens; 0 for any that is free
   * @throws IOException with a sentence
   */
  public static PostgresServer start(Path folder, int wantedPort) throws IOException {
    return start(folder, wantedPort, DatabaseLocale.C.name());
  }

  /** The same with a locale of this machine for sorting text and changing its case. */
  public static PostgresServer start(Path folder, int wantedPort, String locale)
      throws IOException {
    PostgresInstallation programs =
        PostgresInstallation.newest()
            .orElseThrow(() -> new IOException(PostgresInstallation.missing(null)));
    return start(programs, folder, wantedPort, locale);
  }

  /** The same with one of several installed versions. */
  public static PostgresServer start(
      PostgresInstallation programs, Path folder, int wantedPort, String locale)
      throws IOException {
    return make(new ServerFolder(programs.bin(), folder), wantedPort, locale, false);
  }

  /**
   * Starts the server of a replica, whose files last. It is made if the folder has none, or one
   * that is too damaged to start.
   *
   * @throws IOException with a sentence
   */
  public static PostgresServer open(PostgresInstallation programs, Path path, String locale)
      throws IOException {
    ServerFolder folder = new ServerFolder(programs.bin(), path);
    if (Files.exists(path.resolve(COMPLETE))) {
      requireVersion(path, programs.major());
      try {
        stop(folder, "immediate");
        PostgresServer server =
            new PostgresServer(folder, Files.readString(path.resolve(PASSWORD)).strip(), DATABASE);
        server.keepsFiles = true;
        server.launchPatiently();
        return server;
      } catch (IOException e) {
        // This fails too, unless the files are the cause.
        start(programs, path.resolveSibling(path.getFileName() + "-trial"), 0, locale).close();
        LOG.error("the PostgreSQL in {} is made anew: {}", path, e.getMessage());
      }
    }
    return make(folder, 0, locale, true);
  }

  private static void requireVersion(Path path, int major) throws IOException {
    String found = Files.readString(path.resolve(COMPLETE)).strip();
    if (found.matches("[0-9]+") && !found.equals(String.valueOf(major))) {
      throw new IOException(
          "%s belongs to PostgreSQL %s, and not to %d; install that version and name it in sql.yaml. A group moves to another version by export and import"
              .formatted(path, found, major));
    }
  }

  private static PostgresServer make(
      ServerFolder folder, int wantedPort, String locale, boolean lasts) throws IOException {
    byte[] secret = new byte[18];
    new SecureRandom().nextBytes(secret);
    PostgresServer server = new PostgresServer(folder, HexFormat.of().formatHex(secret), DATABASE);
    stop(folder, "immediate");
    folder.remove();
    try {
      server.initialise(locale, lasts);
      server.launch(wantedPort == 0 ? freePort() : wantedPort);
      server.createDatabase();
      if (lasts) {
        DurableFile.write(
            folder.path().resolve(COMPLETE), Files.readString(folder.data().resolve("PG_VERSION")));
        server.keepsFiles = true;
      }
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  public static boolean isInstalled() {
    return PostgresInstallation.find(null).isPresent();
  }

  /** A new database for tests, which closing drops. */
  public static PostgresServer scratch() throws IOException {
    return scratch(0, scratchName());
  }

  /**
   * The same on one of several servers that last as long as the JVM, because a server takes seconds
   * to make. The databases of one group need the same name.
   */
  public static PostgresServer scratch(int server, String name) throws IOException {
    PostgresServer shared = shared(server);
    try {
      shared.administer("CREATE DATABASE " + name + " OWNER " + USER);
    } catch (SQLException e) {
      throw new IOException("no database can be made: " + e.getMessage(), e);
    }
    return shared.on(name);
  }

  private PostgresServer on(String name) {
    PostgresServer other = new PostgresServer(folder, password, name);
    other.port = port;
    return other;
  }

  /** A name that no scratch database has. */
  public static String scratchName() {
    return DATABASE + SCRATCH_DATABASES.incrementAndGet();
  }

  private static synchronized PostgresServer shared(int number) throws IOException {
    PostgresServer server = SHARED.get(number);
    if (server == null) {
      server =
          start(Path.of(System.getProperty("java.io.tmpdir"), "lockstep-" + UUID.randomUUID()), 0);
      Runtime.getRuntime().addShutdownHook(new Thread(server::close));
      SHARED.put(number, server);
    }
    return server;
  }

  /** Stops the server that was started with a folder, if one runs. */
  public static void stop(Path folder) throws IOException {
    Optional<PostgresInstallation> any = PostgresInstallation.find(null);
    if (any.isPresent()) {
      stop(new ServerFolder(any.get().bin(), folder), "fast");
    }
  }

  private static void stop(ServerFolder folder, String mode) throws IOException {
    try {
      if (process(folder.path()).isPresent()) {
        folder.run("pg_ctl", "-D", folder.reach("data"), "-m", mode, "stop");
      }
    } catch (IOException e) {
      if (process(folder.path()).isPresent()) {
        throw e;
      }
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  /**
   * The process of the server that was started with a folder, by whichever process.
   *
   * @return empty if it does not run
   */
  public static Optional<ProcessHandle> process(Path folder) throws IOException {
    return ServerFolder.processIn(folder.resolve("data"));
  }

  private void initialise(String locale, boolean lasts) throws IOException {
    folder.create();
    Path secret = folder.path().resolve(PASSWORD);
    DurableFile.write(secret, password + "\n");
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    ServerFolder.handOver(secret);
    folder.run(
        "initdb",
        "-D",
        folder.reach("data"),
        "-U",
        SUPERUSER,
        "-A",
        "scram-sha-256",
        "--pwfile=" + folder.reach(PASSWORD),
        "--encoding=UTF8",
        "--locale=C",
        "--lc-ctype=" + locale,
        // The same order, but faster.
        "--lc-collate=" + (locale.startsWith("C.") ? "C" : locale),
        "--data-checksums",
        "--no-sync");
    String settings =
        """
        listen_addresses = '127.0.0.1'
        unix_socket_directories = ''
        max_connections = 900
        shared_buffers = 128MB
        fsync = %1$b
        full_page_writes = %1$b
        max_wal_size = 512MB
        deadlock_timeout = 200ms
        default_transaction_isolation = 'repeatable read'
        timezone = 'UTC'
        log_min_messages = fatal
        log_min_error_statement = panic
        """
            .formatted(lasts);
    Files.writeString(
        folder.data().resolve("postgresql.conf"), settings, StandardOpenOption.APPEND);
    if (lasts) {
      folder.run("initdb", "-D", folder.reach("data"), "--sync-only");
    }
  }

  private void launchPatiently() throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        // Another process may have that number by now, and the server would take it for a rival.
        Files.deleteIfExists(folder.data().resolve("postmaster.pid"));
        launch(freePort());
        return;
      } catch (IOException e) {
        if (attempt == STARTS_MAX) {
          throw e;
        }
        stop(folder, "immediate");
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      }
    }
  }

  private void launch(int at) throws IOException {
    port = at;
    folder.run(
        "pg_ctl",
        "-D",
        folder.reach("data"),
        "-l",
        folder.reach("server.log"),
        "-o",
        "-p " + port,
        "-t",
        String.valueOf(ServerFolder.COMMAND_SECONDS),
        "start");
    long pid =
        process(folder.path())
            .orElseThrow(() -> new IOException("the PostgreSQL in " + folder.path() + " has ended"))
            .pid();
    guardOrNull =
        new ProcessBuilder("sh", "-c", GUARD, String.valueOf(pid))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  private void shutDown(String mode) throws IOException {
    if (guardOrNull != null) {
      guardOrNull.toHandle().destroyForcibly();
    }
    stop(folder, mode);
  }

  /** Starts it again at the same port. */
  void restart() throws IOException {
    shutDown("fast");
    launch(port);
  }

  long freeBytes() {
    return folder.path().toFile().getUsableSpace();
  }

  /** Its files are damaged, so closing removes them. */
  void discard() {
    keepsFiles = false;
  }

  private void createDatabase() throws IOException {
    Properties properties = new Properties();
    properties.put("user", SUPERUSER);
    properties.put("password", password);
    try (Connection connection = new Driver().connect(url("template1"), properties);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE USER " + USER + " PASSWORD '" + password + "'");
      statement.execute("GRANT SET ON PARAMETER session_replication_role TO " + USER);
      statement.execute(REVOKE_VOLATILE);

      statement.execute("CREATE DATABASE " + DATABASE + " OWNER " + USER);
    } catch (SQLException e) {
      throw new IOException("the new PostgreSQL server does not work: " + e.getMessage(), e);
    }
  }

  /** Runs a statement of Lockstep's own as the superuser, and commits it. */
  public void administer(String sql) throws SQLException {
    try (Connection connection = new Driver().connect(address(), new Properties());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private String url(String name) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/" + name;
  }

  /**
   * The address of its database, with superuser and password, for whoever is to use it directly.
   */
  public String address() {
    return url(database) + "?user=" + SUPERUSER + "&password=" + password;
  }

  /**
   * Replaces its database by one of this name, in which all of PostgreSQL's functions may be
   * called.
   *
   * @return its address for a user who is no superuser
   */
  public String plainDatabase(String name) throws SQLException {
    on("template1").administer("DROP DATABASE " + DATABASE);
    on("template1").administer("DROP DATABASE postgres");
    on("template1")
        .administer(
            "CREATE DATABASE " + Dialect.quoted(name) + " TEMPLATE template0 OWNER " + USER);
    return url(URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"))
        + "?user="
        + USER
        + "&password="
        + password;
  }

  /** An engine on the server's database, which ends the server when it is closed. */
  public PostgresEngine engine() {
    return new PostgresEngine(url(database), USER, password, this);
  }

  /** Stops the server, or drops a {@link #scratch} database. */
  @Override
  public void close() {
    try {
      if (!database.equals(DATABASE)) {
        on(DATABASE).administer("DROP DATABASE IF EXISTS " + database + " WITH (FORCE)");
      } else if (keepsFiles) {
        shutDown("fast");
      } else {
        Files.deleteIfExists(folder.path().resolve(COMPLETE));
        shutDown("immediate");
        folder.remove();
      }
    } catch (IOException e) {
      LOG.warn("the PostgreSQL in {} cannot be stopped or removed", folder.path(), e);
    } catch (SQLException e) {
      LOG.debug("{} ends with its server", database, e);
    }
  }
}
