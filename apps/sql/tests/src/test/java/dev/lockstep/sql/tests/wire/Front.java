package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresEngine;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import dev.lockstep.sql.wire.WireServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * A front on a group of PostgreSQL replicas whose OIDs differ, and a plain server to compare with.
 */
final class Front implements AutoCloseable {
  static final String PASSWORD = "0123456789abcdef";

  /** Where a client connects. */
  record Server(int port, String database, String user, String password) {
    Map<String, String> environment() {
      return Map.of(
          "PGHOST",
          "127.0.0.1",
          "PGPORT",
          "" + port,
          "PGDATABASE",
          database,
          "PGUSER",
          user,
          "PGPASSWORD",
          password,
          "PGTZ",
          "Europe/Berlin",
          "PGCLIENTENCODING",
          "UTF8",
          "LC_ALL",
          "C");
    }

    String url() {
      return "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&password=%s"
          .formatted(port, database, user, password);
    }

    Connection connect() throws SQLException {
      return DriverManager.getConnection(url());
    }
  }

  final LocalSqlCluster cluster;
  final Server front;

  /** By replica, the address of its own database. */
  final Map<Integer, String> databases = new ConcurrentHashMap<>();

  private final Path folder;
  private final String options;
  private final List<PostgresServer> unowned = new CopyOnWriteArrayList<>();
  private final WireServer server;
  private PostgresServer plainServer;
  private Server plain;

  Front(Path folder, int replicas) throws IOException, SQLException {
    this(folder, LocalSqlCluster.builder().size(replicas, (replicas - 1) / 3));
  }

  Front(Path folder, LocalSqlCluster.Builder group) throws IOException, SQLException {
    this(folder, group, "");
  }

  /** The options follow the address of each replica's database. */
  Front(Path folder, LocalSqlCluster.Builder group, String options)
      throws IOException, SQLException {
    this.options = options;
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    this.folder = folder;
    cluster = group.engine(this::engine).start();
    server =
        new WireServer(
            List.of(new WireServer.Login("any", PASSWORD, cluster.client(), 1 << 20)),
            new WireServer.Options(0, Duration.ofSeconds(120), null));
    front = new Server(server.port(), "any", "any", PASSWORD);
  }

  private Engine engine(int replica) {
    try {
      PostgresServer started = PostgresServer.start(folder.resolve("replica-" + replica), 0);
      try (Connection direct = DriverManager.getConnection(started.address())) {
        // Far apart, because members of the committee use OIDs twice for each definition.
        direct
            .createStatement()
            .execute(
                "SELECT count(lo_unlink(lo_create(0))) FROM generate_series(0, "
                    + 997 * replica
                    + ")");
      }
      databases.put(replica, started.address());
      if (options.isEmpty()) {
        return started.engine();
      }
      unowned.add(started);
      return new PostgresEngine(started.address() + options, null, null);
    } catch (IOException | SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A further front on the same group, for these users. */
  WireServer withMemory(long bytes, String... users) throws IOException, SQLException {
    return new WireServer(
        Stream.of(users)
            .map(user -> new WireServer.Login(user, PASSWORD, cluster.client(), 1 << 20))
            .toList(),
        new WireServer.Options(0, Duration.ofSeconds(120), null, bytes));
  }

  /** It has the same user as the group, so that owners read the same. */
  Server plain() throws IOException, SQLException {
    if (plain == null) {
      plainServer = PostgresServer.start(folder.resolve("plain"), 0);
      URI address = URI.create(plainServer.address().substring("jdbc:".length()));
      String user = value("SELECT CURRENT_USER");
      try (Connection direct = DriverManager.getConnection(plainServer.address())) {
        direct
            .createStatement()
            .execute("ALTER ROLE " + user + " SUPERUSER; ALTER SCHEMA public OWNER TO " + user);
      }
      plain =
          new Server(
              address.getPort(),
              address.getPath().substring(1),
              user,
              address.getQuery().split("password=")[1]);
    }
    return plain;
  }

  List<String> plainDatabases() {
    return List.of(plainServer.address());
  }

  String value(String query) throws SQLException {
    try (Connection connection = front.connect()) {
      return value(connection, query);
    }
  }

  static String value(Connection connection, String query) throws SQLException {
    try (ResultSet row = connection.createStatement().executeQuery(query)) {
      assertThat(row.next()).as(query).isTrue();
      return row.getString(1);
    }
  }

  /** Copies a resource of this package into the folder, and returns its name. */
  String file(String name) throws IOException {
    try (InputStream in = Front.class.getResourceAsStream(name)) {
      Files.copy(in, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
    return name;
  }

  String run(Server at, String... command) throws IOException, InterruptedException {
    return OutsideProgram.run(folder, at.environment(), command);
  }

  @Override
  public void close() {
    server.close();
    cluster.close();
    unowned.forEach(PostgresServer::close);
    if (plainServer != null) {
      plainServer.close();
    }
  }
}
