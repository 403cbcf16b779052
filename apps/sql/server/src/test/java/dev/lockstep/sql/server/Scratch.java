package dev.lockstep.sql.server;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Map;

/** Empty databases for tests, which are skipped without PostgreSQL. */
public final class Scratch {
  private Scratch() {}

  public static Engine engine() {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    try {
      return PostgresServer.scratch().engine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Changes the schema without any check. */
  public static void define(Engine engine, String schema, String sql) throws SQLException {
    engine.control().redefine(new EngineControl.Change(schema, sql, null, Map.of(), 0, 0, false));
  }
}
