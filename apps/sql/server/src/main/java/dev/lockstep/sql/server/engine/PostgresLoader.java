package dev.lockstep.sql.server.engine;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes rows in by COPY. On a replica's own server, it fills the indexes afterwards. */
@NullMarked
final class PostgresLoader implements Engine.Loader {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresLoader.class);

  private static final String INDEXES =
      "SELECT oid FROM pg_catalog.pg_class WHERE oid >= 16384 AND relkind = 'i' AND relnamespace <> 'pg_toast'::regnamespace";

  /**
   * Writes pass these by until REINDEX. Dropping and making them anew would change their OIDs and
   * their columns' names, from which later definitions derive names.
   */
  private static final String SUSPEND_INDEXES =
      "UPDATE pg_catalog.pg_index SET indisready = false WHERE indexrelid IN (" + INDEXES + ")";

  /**
   * Chooses how XML is read, in any type that contains it. Earlier rules committed XML that
   * PostgreSQL computes but does not accept, and their checkpoints must load.
   */
  private static final String READ_XML_WITH =
      "UPDATE pg_catalog.pg_type SET typinput = 'pg_catalog.%s'::regproc WHERE oid = 'pg_catalog.xml'::regtype";

  private final Connection connection;
  private final PostgresControl.Layout layout;
  private final List<String> reindexing = new ArrayList<>();
  private final @Nullable PostgresServer ownServer;
  private String table = "";
  private @Nullable Writer copy;

  PostgresLoader(
      Connection connection, PostgresControl.Layout layout, @Nullable PostgresServer ownServer)
      throws SQLException {

    this.connection = connection;
    this.layout = layout;
    this.ownServer = ownServer;
    if (ownServer != null) {
      ownServer.administer(SUSPEND_INDEXES + "; " + READ_XML_WITH.formatted("textin"));
      PostgresCatalog.each(
          connection,
          "SELECT 'REINDEX INDEX ' || oid::regclass FROM (" + INDEXES + ") i ORDER BY oid",
          row -> reindexing.add(row.getString(1)));
    }
    run(List.of("SET session_replication_role = replica"));
  }

  private void run(Collection<String> statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  @Override
  public void add(TableInfo to, Object[] row) throws SQLException {
    if (!to.qualified().equals(table)) {
      begin(to);
    }
    if (copy == null) {
      run(List.of("INSERT INTO " + layout.destination(to).qualified() + " DEFAULT VALUES"));
      return;
    }
    try {
      for (int i = 0; i < row.length; i++) {
        copy.write(field(row[i]));
        copy.write(i + 1 < row.length ? '\t' : '\n');
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static String field(@Nullable Object value) {
    if (value instanceof byte[] bytes) {
      return "\\\\x" + HexFormat.of().formatHex(bytes);
    }
    return value == null
        ? "\\N"
        : value
            .toString()
            .replace("\\", "\\\\")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
            .replace("\t", "\\t");
  }

  private void begin(TableInfo next) throws SQLException {
    endCopy();
    table = next.qualified();
    TableInfo into = layout.destination(next);
    if (!into.stored().isEmpty()) {
      String sql =
          "COPY %s (%s) FROM STDIN"
              .formatted(
                  into.qualified(),
                  Dialect.list(into.stored().stream().map(TableInfo.Column::name).toList()));
      copy =
          new BufferedWriter(
              new OutputStreamWriter(
                  new PGCopyOutputStream(connection.unwrap(PGConnection.class), sql),
                  StandardCharsets.UTF_8));
    }
  }

  private void endCopy() throws SQLException {
    try {
      if (copy != null) {
        copy.close();
        copy = null;
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static SQLException failure(IOException e) {
    return e.getCause() instanceof SQLException cause
        ? cause
        : new SQLException(e.getMessage(), "08006", e);
  }

  @Override
  public void finish() throws SQLException {
    endCopy();
    connection.commit();
    run(reindexing);
    connection.commit();
    if (ownServer != null) {
      ownServer.administer(READ_XML_WITH.formatted("xml_in"));
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      LOG.debug("the connection of a loader cannot be closed", e);
    }
  }
}
