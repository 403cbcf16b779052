package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlErrors;
import dev.lockstep.sql.wire.LocalFront;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;

/**
 * The driver for URLs that begin with {@code jdbc:lockstep:}. Its connections are those of pgJDBC,
 * to a front in this process. Those of one folder share one client, which is closed a while after
 * the last of them.
 */
public final class LockstepDriver implements Driver {
  private static final int MAJOR_VERSION = 0;
  private static final int MINOR_VERSION = 1;

  private static final SharedClients CLIENTS = SharedClients.ofGroups();
  private static final Map<String, LocalFront> NAMED = new ConcurrentHashMap<>();

  static {
    try {
      DriverManager.registerDriver(new LockstepDriver());
    } catch (SQLException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** Made by {@link DriverManager}. */
  public LockstepDriver() {}

  @Override
  public Connection connect(String url, Properties info) throws SQLException {
    if (!acceptsURL(url)) {
      return null;
    }
    return open(ConnectionUrl.parse(url, info == null ? new Properties() : info));
  }

  /**
   * Gives a client that the program made itself a name, for URLs of the form {@code
   * jdbc:lockstep:@NAME}. Closing the client is up to the program, after it took the name back.
   *
   * @throws IllegalStateException if another client has that name
   */
  public static void name(String name, SqlClient client) {
    LocalFront before = NAMED.putIfAbsent(name, new LocalFront(client));
    if (before != null && before.client() != client) {
      throw new IllegalStateException("Another client has the name '" + name + "'");
    }
  }

  /** Takes a name back. Connections that are open stay open. */
  public static void forget(String name) {
    NAMED.remove(name);
  }

  static Connection open(ConnectionUrl url) throws SQLException {
    if (url.clientNameOrNull() != null) {
      LocalFront named = NAMED.get(url.clientNameOrNull());
      if (named == null) {
        throw SqlErrors.exception(
            "08001", "This program has no client with the name '" + url.clientNameOrNull() + "'.");
      }
      return FrontSockets.connect(named, url, () -> {});
    }
    SharedClients.Lease lease = CLIENTS.lease(url.clientFolderOrNull());
    try {
      return FrontSockets.connect(lease.front(), url, lease::release);
    } catch (SQLException | RuntimeException e) {
      lease.release();
      throw e;
    }
  }

  @Override
  public boolean acceptsURL(String url) {
    return ConnectionUrl.isOurs(url);
  }

  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) {
    DriverPropertyInfo timeout =
        new DriverPropertyInfo(
            ConnectionUrl.TIMEOUT, Integer.toString(ConnectionUrl.TIMEOUT_DEFAULT_MILLIS));
    timeout.description = "How long a call waits for the group, in milliseconds.";
    return new DriverPropertyInfo[] {timeout};
  }

  /** Whether this driver has made a connection. */
  public static boolean isReplicated(Connection connection) throws SQLException {
    return FrontSockets.URL.equals(connection.getMetaData().getURL());
  }

  @Override
  public int getMajorVersion() {
    return MAJOR_VERSION;
  }

  @Override
  public int getMinorVersion() {
    return MINOR_VERSION;
  }

  /** False: that takes the whole of SQL-92, and what cannot be replicated is refused. */
  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("The driver logs through SLF4J.", "0A000");
  }
}
