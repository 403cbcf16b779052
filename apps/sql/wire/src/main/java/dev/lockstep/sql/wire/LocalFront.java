package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.message.SqlReply;
import java.net.Socket;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A front for this process. It has no port, so it needs no password. Thread-safe. */
@NullMarked
public final class LocalFront {
  /** The least that any group takes in a command. */
  private static final int COMMAND_BYTES = 1 << 20;

  /** The largest row as text, in which bytes take twice their size. */
  private static final int MESSAGE_BYTES = 128 << 20;

  private final Connections connections = new Connections(Runtime.getRuntime().maxMemory());
  private final SqlClient client;
  private volatile @Nullable Database database;

  /** The client stays the caller's to close. */
  public LocalFront(SqlClient client) {
    this.client = client;
  }

  public SqlClient client() {
    return client;
  }

  /**
   * Opens a connection .
   *
   * @param timeoutMillis for each statement
   * @param onEnd runs when the front has closed its sessions
   */
  public Socket connect(int timeoutMillis, Runnable onEnd) {
    PipeSocket socket = new PipeSocket();
    Connections.start(
        "lockstep-wire-session",
        () -> {
          try {
            connections.serve(
                socket,
                0,
                (link, parameters) -> {
                  link.allow(MESSAGE_BYTES, connections.memory("", socket));
                  connections.run(database(timeoutMillis), link, parameters);
                });
          } finally {
            onEnd.run();
          }
        });
    return socket.peer();
  }

  /** Without a lock, so that no connection waits out the timeout of another. */
  private Database database(int timeoutMillis) throws SQLException {
    Database known = database;
    if (known == null) {
      Database read =
          Database.of(
              client,
              COMMAND_BYTES,
              Database.isolation(client, SqlReply.PropertiesAre.SESSION_ISOLATION),
              timeoutMillis);
      synchronized (this) {
        known = Objects.requireNonNullElse(database, read);
        database = known;
      }
    }
    return known.withTimeout(timeoutMillis);
  }
}
