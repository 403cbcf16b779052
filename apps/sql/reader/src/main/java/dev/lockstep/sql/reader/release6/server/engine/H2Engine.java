package dev.lockstep.sql.reader.release6.server.engine;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.h2.Driver;
import org.h2.api.ErrorCode;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.db.Store;
import org.h2.mvstore.tx.TransactionStore;
import org.h2.schema.Sequence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * H2 within this process, in memory or in a file. Traps that it takes care of: a conflict ends the
 * whole transaction, and the next statement would silently begin another one; a snapshot is taken
 * by the first statement only; definitions commit.
 */
public final class H2Engine extends JdbcEngine {
  private static final Logger LOG = LoggerFactory.getLogger(H2Engine.class);

  static {
    if (!H2Agent.install()) {
      LOG.warn("a query on H2 can fill this heap; start Java with -javaagent:lockstep.jar");
    }
  }

  /** {@code org.h2.engine.Constants.TRANSACTION_SNAPSHOT}. */
  private static final int SNAPSHOT_ISOLATION = 6;

  private static final Set<Integer> FATAL =
      Set.of(
          ErrorCode.OBJECT_CLOSED,
          ErrorCode.CONNECTION_BROKEN_1,
          ErrorCode.DATABASE_IS_CLOSED,
          ErrorCode.DATABASE_CALLED_AT_SHUTDOWN,
          ErrorCode.IO_EXCEPTION_1,
          ErrorCode.IO_EXCEPTION_2,
          ErrorCode.FILE_CORRUPTED_1,
          ErrorCode.GENERAL_ERROR_1,
          ErrorCode.TRACE_FILE_ERROR_2,
          ErrorCode.DATABASE_ALREADY_OPEN_1);

  private final String url;
  private final H2Control control = new H2Control(this);

  /** The database's store from the first connection of its administrator on. */
  private volatile MVStore storeOrNull;

  private volatile TransactionStore transactionsOrNull;
  private volatile boolean closed;

  private H2Engine(String url) {
    this.url = url;
  }

  /**
   * A database in the memory of this process, which lasts until it is closed.
   *
   * @param name unique in the process
   */
  public static H2Engine inMemory(String name) {
    return new H2Engine("jdbc:h2:mem:" + name + "/lockstep" + SETTINGS);
  }

  /**
   * A new database in a file. What was there is removed: it may be damaged, and is of no use.
   *
   * @param path without the extension
   * @throws IOException if the file cannot be removed
   */
  public static H2Engine inFile(Path path) throws IOException {
    Path file = path.toAbsolutePath();
    Files.createDirectories(file.getParent());
    for (String extension : List.of(".mv.db", ".trace.db")) {
      Files.deleteIfExists(file.resolveSibling(file.getFileName() + extension));
    }
    // The usual way to a file is closed for all when one thread is interrupted on it.
    return new H2Engine("jdbc:h2:async:" + file + ";DB_CLOSE_ON_EXIT=FALSE" + SETTINGS);
  }

  // Nothing may depend on where the process runs. What is in the file is made anew from the
  // replica's log at each start, so it need not be forced to the disk.
  private static final String SETTINGS = ";TIME ZONE=UTC;QUERY_TIMEOUT=0";
  private static final String SETTINGS_OF_ADMINISTRATOR = ";WRITE_DELAY=1000;DB_CLOSE_DELAY=-1";

  /** Who does what clients send. An administrator could read files and run Java. */
  private static final String USER = "LOCKSTEP";

  @Override
  public Dialect dialect() {
    return Dialect.H2;
  }

  @Override
  public Connection connect() throws SQLException {
    return connect(url, USER);
  }

  Connection administrate() throws SQLException {
    Connection connection = connect(url + SETTINGS_OF_ADMINISTRATOR, "REPLICA");
    Store store = H2Control.sessionOf(connection).getDatabase().getStore();
    storeOrNull = store.getMvStore();
    transactionsOrNull = store.getTransactionStore();
    H2Internals.writeBeforeRelease(storeOrNull);
    return connection;
  }

  /**
   * H2 closes a database after a failed write. A new connection would open an older state of it.
   */
  private boolean hasEnded() {
    return storeOrNull != null
        && (storeOrNull.getPanicException() != null || storeOrNull.isClosed());
  }

  private static SQLException ended() {
    return new SQLException("the database has ended", "08003", ErrorCode.DATABASE_IS_CLOSED);
  }

  private Connection connect(String url, String user) throws SQLException {
    if (closed) {
      throw ended(); // its successor may have the same name
    }
    Properties properties = new Properties();
    properties.put("user", user);
    properties.put("password", "");
    Connection connection = Driver.load().connect(url, properties);
    if (hasEnded()) {
      H2Control.sessionOf(connection).getDatabase().shutdownImmediately();
      throw ended();
    }
    connection.setAutoCommit(false);
    connection.setTransactionIsolation(SNAPSHOT_ISOLATION);
    return connection;
  }

  @Override
  public FailureKind kindOf(SQLException failure) {
    int code = failure.getErrorCode();
    if (hasCause(failure, OutOfMemoryError.class)) {
      return FailureKind.EXHAUSTED;
    } else if (hasEnded()) {
      return FailureKind.FATAL;
    } else if (code == ErrorCode.DEADLOCK_1
        || code == ErrorCode.CONCURRENT_UPDATE_1
        || isVictim(failure)) {
      return FailureKind.CONFLICT;
    } else if (code == ErrorCode.LOCK_TIMEOUT_1) {
      return FailureKind.LOCKED;
    } else if (code == ErrorCode.STATEMENT_WAS_CANCELED
        || hasCause(failure, ClosedByInterruptException.class)) {
      // An interrupt closes the temporary file of a large result, but never that of the database.
      return FailureKind.CANCELLED;
    } else if (code == ErrorCode.OUT_OF_MEMORY) {
      return FailureKind.EXHAUSTED;
    }
    // If something failed that H2 has no name for, and it was not its storage, it is a statement
    // that H2 stumbles over: a client must not be able to end all databases with one.
    boolean stumbled =
        code == ErrorCode.GENERAL_ERROR_1
            && !hasCause(failure, MVStoreException.class)
            && !hasCause(failure, IOException.class);
    return FATAL.contains(code) && !stumbled ? FailureKind.FATAL : FailureKind.STATEMENT;
  }

  /** Another transaction found a deadlock and chose this one to end, which was not waiting then. */
  static boolean isVictim(SQLException failure) {
    return failure.getCause() instanceof MVStoreException store
        && store.getErrorCode() == DataUtils.ERROR_TRANSACTION_ILLEGAL_STATE;
  }

  private static boolean hasCause(Throwable failure, Class<? extends Throwable> kind) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (kind.isInstance(each)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public EngineTransaction begin(String schema, Patience patience) throws SQLException {
    if (transactionsOrNull != null) {
      H2Internals.wrapCommitCounter(transactionsOrNull);
    }
    return H2Transaction.begin(this, schema, patience);
  }

  @Override
  public void define(String schema, String sql) throws SQLException {
    super.define(schema, sql);
    try (Connection connection = connect()) {
      H2Lengths.limit(connection);
    }
  }

  @Override
  public EngineControl controlOrNull() {
    return control;
  }

  @Override
  TransactionControl controlOf(JdbcConnection connection) {
    return new H2TransactionControl(connection, control);
  }

  @Override
  public void clear() throws SQLException {
    control.forget();
    followVersion2(false);
    try (Connection connection = administrate();
        Statement statement = connection.createStatement()) {
      H2CorrectedIndex.uninstall(H2Control.sessionOf(connection).getDatabase());
      statement.execute("DROP ALL OBJECTS");
      statement.execute("CREATE USER " + USER + " PASSWORD ''");
      statement.execute("GRANT ALTER ANY SCHEMA TO " + USER);
      for (String definition : BoundedTexts.definitions()) {
        statement.execute(definition);
      }
    }
    dropIdle();
  }

  private static final String COLUMNS =
      """
      SELECT T.TABLE_SCHEMA, T.TABLE_NAME, C.COLUMN_NAME, C.DATA_TYPE, C.COLUMN_DEFAULT,
          C.IS_IDENTITY, C.IDENTITY_GENERATION, C.IS_GENERATED, C.IS_NULLABLE
      FROM INFORMATION_SCHEMA.TABLES T JOIN INFORMATION_SCHEMA.COLUMNS C
          ON T.TABLE_SCHEMA = C.TABLE_SCHEMA AND T.TABLE_NAME = C.TABLE_NAME
      WHERE T.TABLE_TYPE = 'BASE TABLE' AND T.TABLE_SCHEMA <> 'INFORMATION_SCHEMA'
      ORDER BY T.TABLE_SCHEMA, T.TABLE_NAME, C.ORDINAL_POSITION\
      """;

  /** Read from the index: KEY_COLUMN_USAGE keeps the old name of a renamed column. */
  private static final String KEYS =
      """
      SELECT K.TABLE_SCHEMA, K.TABLE_NAME, K.COLUMN_NAME
      FROM INFORMATION_SCHEMA.INDEXES T JOIN INFORMATION_SCHEMA.INDEX_COLUMNS K
          ON T.INDEX_SCHEMA = K.INDEX_SCHEMA AND T.INDEX_NAME = K.INDEX_NAME
      WHERE T.INDEX_TYPE_NAME = 'PRIMARY KEY'
      ORDER BY K.TABLE_SCHEMA, K.TABLE_NAME, K.ORDINAL_POSITION\
      """;

  @Override
  public List<TableInfo> tables() throws SQLException {
    try (Connection connection = connect()) {
      return Catalog.tables(
          connection,
          COLUMNS,
          KEYS,
          row ->
              new TableInfo.Column(
                  row.getString(3),
                  row.getString(4),
                  row.getString(5),
                  "YES".equals(row.getString(6)),
                  "ALWAYS".equals(row.getString(7)),
                  "ALWAYS".equals(row.getString(8)),
                  "YES".equals(row.getString(9))));
    }
  }

  @Override
  public Set<String> schemas() throws SQLException {
    return texts(
        "SELECT SCHEMA_NAME FROM INFORMATION_SCHEMA.SCHEMATA"
            + " WHERE SCHEMA_NAME <> 'INFORMATION_SCHEMA'");
  }

  /** One row with two numbers, or null. */
  private Sequence sequence(String query, String... names) throws SQLException {
    try (Connection connection = connect();
        PreparedStatement statement = connection.prepareStatement(query)) {
      for (int i = 0; i < names.length; i++) {
        statement.setString(i + 1, names[i]);
      }
      try (ResultSet row = statement.executeQuery()) {
        return row.next() ? new Sequence(row.getLong(1), row.getLong(2)) : null;
      }
    }
  }

  @Override
  public Sequence sequenceOrNull(String schema, String name, String columnOrNull)
      throws SQLException {
    return columnOrNull == null
        ? sequence(
            "SELECT BASE_VALUE, \"INCREMENT\" FROM INFORMATION_SCHEMA.SEQUENCES"
                + " WHERE SEQUENCE_SCHEMA = ? AND SEQUENCE_NAME = ?",
            schema,
            name)
        : sequence(
            "SELECT IDENTITY_BASE, IDENTITY_INCREMENT FROM INFORMATION_SCHEMA.COLUMNS"
                + " WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND COLUMN_NAME = ?"
                + " AND IS_IDENTITY = 'YES'",
            schema,
            name,
            columnOrNull);
  }

  @Override
  public Loader loader() throws SQLException {
    checkReferences(false);
    Connection connection = connect();
    return new JdbcLoader(connection) {
      private final H2Values values = new H2Values(connection);

      @Override
      String marker(TableInfo.Column column) {
        return "?";
      }

      @Override
      Object[] values(TableInfo table, Object[] row) throws SQLException {
        return values.restored(table, row);
      }

      @Override
      public void finish() throws SQLException {
        super.finish();
        checkReferences(true);
      }
    };
  }

  private void checkReferences(boolean on) throws SQLException {
    try (Connection connection = administrate();
        Statement statement = connection.createStatement()) {
      statement.execute("SET REFERENTIAL_INTEGRITY " + on);
    }
  }

  @Override
  public void close() {
    control.forget();
    try (Connection connection = administrate();
        Statement statement = connection.createStatement()) {
      statement.execute("SHUTDOWN");
    } catch (SQLException e) {
      // Closed already, or broken: there is nothing left to end.
      LOG.debug("H2 cannot be shut down", e);
    }
    closed = true;
    super.close();
  }
}
