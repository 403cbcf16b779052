package dev.lockstep.sql.tests.differential;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresEngine;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Provides empty databases. PostgreSQL servers are started once and reused. */
final class Engines implements AutoCloseable {

  private final Path folder;
  private final Map<Integer, PostgresServer> servers = new HashMap<>();

  /** Skips the calling test if PostgreSQL is not installed. */
  Engines(Path folder) {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");

    this.folder = folder;
    // A long run that is interrupted must not leave servers behind.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** A new folder for the files of a group. */
  Path newFolder() {
    return folder.resolve(UUID.randomUUID().toString());
  }

  /** The engine of a replica. Closing it leaves a PostgreSQL server running. */
  Engine forReplica(int replica) {
    // The owner of the database has the superuser's password.
    return new PostgresEngine(
        server(replica).address().replace("user=postgres", "user=lockstep"), null, null);
  }

  /** Connects to an empty database through the engine's own driver. */
  Connection plain(String name) throws SQLException {
    String address = server(0).address();
    try (Connection admin =
            DriverManager.getConnection(address.replace("/lockstep?", "/postgres?"));
        Statement statement = admin.createStatement()) {
      statement.execute("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)");
      statement.execute("CREATE DATABASE " + name);
    }
    // Without server-side prepared statements, whose result types go stale after DDL.
    Connection connection =
        DriverManager.getConnection(
            address.replace("/lockstep?", "/" + name + "?") + "&prepareThreshold=0");
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET TIME ZONE 'UTC'; SET jit = off");
    }
    return connection;
  }

  private synchronized PostgresServer server(int replica) {
    return servers.computeIfAbsent(
        replica,
        id -> {
          try {
            return PostgresServer.start(folder.resolve("postgres-" + id), 0);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public synchronized void close() {
    servers.values().forEach(PostgresServer::close);
    servers.clear();
  }
}
