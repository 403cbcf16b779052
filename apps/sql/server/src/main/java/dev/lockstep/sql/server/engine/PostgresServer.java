package dev.lockstep.sql.server.engine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A PostgreSQL server that belongs to one replica: made anew at each start, since the replica fills
 * it from its own log, and stopped with it. It listens on the loopback interface only, to whoever
 * knows a password that is drawn at each start.
 */
public final class PostgresServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresServer.class);

  /** PostgreSQL refuses to run as root, so root runs it as this user. */
  private static final String SERVICE_USER = "postgres";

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
  private static final int COMMAND_SECONDS = 60;
  private static final AtomicInteger SCRATCH_DATABASES = new AtomicInteger();
  private static final Map<Integer, PostgresServer> SHARED = new HashMap<>();

  private final Path bin;
  private final Path folder;
  private final int port;
  private final String password;

  /** Its own, or one of those that {@link #scratch} makes. */
  private final String database;

  private PostgresServer(Path bin, Path folder, int port, String password) {
    this(bin, folder, port, password, DATABASE);
  }

  private PostgresServer(Path bin, Path folder, int port, String password, String database) {
    this.database = database;
    this.bin = bin;
    this.folder = folder;
    this.port = port;
    this.password = password;
  }

  /**
   * Makes and starts a server of the newest version. What was in the folder is removed, and a
   * server that still runs there is stopped.
   *
   * @param folder of its files; made if it is missing. As root, a folder of another name below the
   *     directory for temporary files is used, where the service's user can reach it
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
    int port = wantedPort == 0 ? freePort() : wantedPort;

    byte[] secret = new byte[18];
    new SecureRandom().nextBytes(secret);
    PostgresServer server =
        new PostgresServer(programs.bin(), place(folder), port, HexFormat.of().formatHex(secret));
    server.removeOld();
    try {
      server.initialise(locale);
      server.control("start");
      server.createDatabase();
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
    return new PostgresServer(shared.bin, shared.folder, shared.port, shared.password, name);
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

  /** Stops the server that was started with a folder, if one runs, and removes its files. */
  public static void discard(Path folder) {
    PostgresInstallation.find(null)
        .ifPresent(any -> new PostgresServer(any.bin(), place(folder), 0, "").close());
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /** Where the files are of a server that was started with this folder. */
  private static Path place(Path folder) {
    if (!isRoot()) {
      return folder;
    }
    String name = folder.toAbsolutePath().normalize().toString().replaceAll("[^A-Za-z0-9-]+", "-");
    return Path.of(System.getProperty("java.io.tmpdir"), "lockstep-postgres" + name);
  }

  /**
   * The process of the server that was started with a folder, by whichever process.
   *
   * @return empty if it does not run
   */
  public static Optional<ProcessHandle> process(Path folder) throws IOException {
    return processIn(place(folder).resolve("data"));
  }

  /** A copy of a server's files names that server too, so ask where the process works. */
  private static Optional<ProcessHandle> processIn(Path data) throws IOException {
    try {
      String[] lines =
          new String(Files.readAllBytes(data.resolve("postmaster.pid")), StandardCharsets.UTF_8)
              .split("\n", -1);
      long pid = Long.parseLong(lines[0].strip());
      Optional<Path> home =
          Stream.concat(Stream.of("/proc/" + pid + "/cwd"), Stream.of(lines).skip(1).limit(1))
              .map(Path::of)
              .filter(Files::exists)
              .findFirst();
      return home.isEmpty() || Files.isSameFile(home.get(), data)
          ? ProcessHandle.of(pid)
          : Optional.empty();
    } catch (NoSuchFileException | NumberFormatException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  private String data() {
    return folder.resolve("data").toString();
  }

  private String log() {
    return folder.resolve("server.log").toString();
  }

  private void removeOld() throws IOException {
    if (processIn(folder.resolve("data")).isPresent()) {
      try {
        run("pg_ctl", "-D", data(), "-m", "immediate", "stop");
      } catch (IOException e) {
        // It was not running any more.
        LOG.debug("an old server in {} cannot be stopped", folder, e);
      }
    }
    remove(folder);
  }

  private static void remove(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, IOException failure)
              throws IOException {
            Files.delete(directory);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  private void initialise(String locale) throws IOException {
    Files.createDirectories(folder.toAbsolutePath().getParent());
    Files.createDirectory(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path secret = folder.resolve("password");
    Files.createFile(
        secret, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(secret, password + "\n");
    if (isRoot()) {
      var user =
          folder
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName(SERVICE_USER);
      Files.setOwner(folder, user);
      Files.setOwner(secret, user);
    }
    run(
        "initdb",
        "-D",
        data(),
        "-U",
        SUPERUSER,
        "-A",
        "scram-sha-256",
        "--pwfile=" + secret,
        "--encoding=UTF8",
        "--locale=C",
        "--lc-ctype=" + locale,
        // The same order, but faster.
        "--lc-collate=" + (locale.startsWith("C.") ? "C" : locale),
        "--no-sync");
    // Nothing of it outlives a start, so nothing needs to be forced to the disk.
    String settings =
        """
        listen_addresses = '127.0.0.1'
        port = %d
        unix_socket_directories = ''
        max_connections = 900
        shared_buffers = 128MB
        fsync = off
        synchronous_commit = off
        full_page_writes = off
        max_wal_size = 512MB
        deadlock_timeout = 200ms
        default_transaction_isolation = 'repeatable read'
        timezone = 'UTC'
        log_min_messages = fatal
        log_min_error_statement = panic
        """
            .formatted(port);
    Files.writeString(
        folder.resolve("data").resolve("postgresql.conf"),
        settings,
        StandardCharsets.UTF_8,
        StandardOpenOption.APPEND);
  }

  /** Has {@code pg_ctl} do something, and waits for that. */
  void control(String action) throws IOException {
    run("pg_ctl", "-D", data(), "-w", "-l", log(), action);
  }

  private void run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("runuser", "-u", SERVICE_USER, "--"));
    }
    command.add(bin.resolve(program).toString());
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile("lockstep-" + program, ".txt");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(program + " did not end within " + COMMAND_SECONDS + " seconds");
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            program
                + " failed: "
                + Files.readString(output).strip().replaceAll("\\s*\\n\\s*", "; "));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while " + program + " ran", e);
    } finally {
      Files.deleteIfExists(output);
    }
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

  /** An engine on the server's database, which ends the server when it is closed. */
  public PostgresEngine engine() {
    return new PostgresEngine(url(database), USER, password, this);
  }

  /** Stops the server and removes its files, or drops a {@link #scratch} database. */
  @Override
  public void close() {
    try {
      if (database.equals(DATABASE)) {
        removeOld();
      } else {
        new PostgresServer(bin, folder, port, password)
            .administer("DROP DATABASE IF EXISTS " + database + " WITH (FORCE)");
      }
    } catch (IOException e) {
      LOG.warn("the files of a PostgreSQL server in {} cannot be removed", folder, e);
    } catch (SQLException e) {
      LOG.debug("{} ends with its server", database, e);
    }
  }
}
