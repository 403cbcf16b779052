package dev.lockstep.sql.server.engine;

import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/** Gives a server settings that need a restart. */
@NullMarked
public final class RestartedServer {
  private RestartedServer() {}

  /** Each setting has the form {@code name = value}. */
  public static PostgresServer with(PostgresServer server, String... settings)
      throws IOException, SQLException {
    for (String setting : settings) {
      server.administer("ALTER SYSTEM SET " + setting);
    }
    server.restart();
    return server;
  }
}
