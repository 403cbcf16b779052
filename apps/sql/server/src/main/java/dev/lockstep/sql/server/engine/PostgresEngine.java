package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlColumn;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.QueryExecutor;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * A database of a PostgreSQL server that belongs to this replica alone. Traps that it takes care
 * of: after any error nothing more can be done, and a COMMIT rolls back without saying so.
 */
public final class PostgresEngine extends JdbcEngine {
  /**
   * The server's sources that read and write its files. What fails there fails on this machine
   * only, though a quota is reported as an internal error, and a read-only disk as a lack of
   * rights.
   */
  private static final Set<String> FILE_ACCESS = Set.of("md.c", "fd.c", "buffile.c", "slru.c");

  /** The stack's depth, the user's rights, and errors of the server and of its protocol. */
  private static final Set<String> OF_ONE_SERVER = Set.of("54001", "42501", "XX000", "08P01");

  /** Damaged data, a damaged index, a missing file and one that cannot be read. */
  private static final Set<String> DAMAGE = Set.of(DAMAGED, "XX002", "58P01", "58030");

  /** The server's routine for PL/pgSQL's {@code RAISE}. */
  private static final String RAISE = "exec_stmt_raise";

  /** A schema that says that the database may be cleared. */
  private static final String MARK = EngineControl.OWN_SCHEMA;

  /** How long a session may take to show that it is alive. */
  static final int ALIVE_SECONDS = 10;

  /** How its database is reached; the server is null unless it is the replica's own. */
  public record Address(String url, String user, String password, PostgresServer server) {}

  private final String url;
  private final Object witnessGuard = new Object();
  private Connection witnessOrNull;
  private final PostgresServer serverOrNull;
  private final Properties properties = new Properties();
  private final PostgresControl control;

  private volatile PostgresOuterTransaction outerOrNull;

  /**
   * Of the last outer transaction. Planning the catalogue's queries costs more than running them.
   */
  private volatile Connection spareOrNull;

  /**
   * @param url {@code jdbc:postgresql:...}
   * @param user who owns the database; may set {@code session_replication_role}, since foreign keys
   *     are switched off while a state is loaded; null if the address names user and password
   */
  public PostgresEngine(String url, String user, String password) {
    this(url, user, password, null);
  }

  PostgresEngine(String url, String user, String password, PostgresServer serverOrNull) {
    this.url = url;
    this.serverOrNull = serverOrNull;
    control = new PostgresControl(this);
    if (user != null) {
      properties.put("user", user);
      properties.put("password", password);
    }
    properties.put("tcpKeepAlive", "true");
    properties.put("prepareThreshold", "1");
    properties.put("ApplicationName", "lockstep");
    // Nothing may depend on how the server is configured, or on how work is split.
    properties.put(
        "options",
        "-c TimeZone=UTC -c DateStyle=ISO -c IntervalStyle=postgres"
            + " -c max_parallel_workers_per_gather=0 -c extra_float_digits=1"
            + " -c statement_timeout=0 -c idle_in_transaction_session_timeout=0"
            + " -c jit=off -c synchronous_commit=off -c bytea_output=hex");
  }

  /** The database as the open transaction of a connection has it. All that it does goes there. */
  PostgresEngine(PostgresEngine origin, Connection shared, int lockMillis) {
    url = origin.url;
    serverOrNull = null;
    control = new PostgresControl(this, origin.control);
    outerOrNull = new PostgresOuterTransaction(this, shared, lockMillis);
  }

  /** For the reader of an earlier release, which uses the same database before the migration. */
  public Address address() {
    return new Address(
        url, properties.getProperty("user"), properties.getProperty("password"), serverOrNull);
  }

  @Override
  Connection connect() throws SQLException {
    return connect(properties);
  }

  /** For a connection that outlasts definitions. */
  private Connection connectWithoutCaches() throws SQLException {
    Properties without = new Properties();
    without.putAll(properties);
    without.put("prepareThreshold", "0");
    without.put("databaseMetadataCacheFields", "0");
    return connect(without);
  }

  PostgresOuterTransaction beginOuter(int lockMillis) throws SQLException {
    Connection spare = spareOrNull;
    spareOrNull = null;
    outerOrNull =
        new PostgresOuterTransaction(
            this,
            spare != null && spare.isValid(ALIVE_SECONDS) ? spare : connectWithoutCaches(),
            lockMillis);
    return outerOrNull;
  }

  PostgresOuterTransaction outerOrNull() {
    return outerOrNull;
  }

  /**
   * @param reusableOrNull its connection, unless that is closed
   */
  void endOuter(Connection reusableOrNull) {
    spareOrNull = reusableOrNull;
    outerOrNull = null;
  }

  private void dropSpare() {
    Connection spare = spareOrNull;
    spareOrNull = null;
    if (spare != null) {
      new JdbcConnection(this, spare).discard();
    }
  }

  @Override
  List<SqlColumn> withCurrentTypes(ResultSet results, List<SqlColumn> columns, String schema)
      throws SQLException {
    return control.names().ofResult(results, columns, schema);
  }

  /**
   * A server that has restarted may have lost commits. It has ended all earlier sessions, so one of
   * them stays open as a witness.
   */
  private void requireNoRestart() throws SQLException {
    synchronized (witnessGuard) {
      if (witnessOrNull == null) {
        witnessOrNull = new Driver().connect(url, properties);
      } else if (!witnessOrNull.isValid(ALIVE_SECONDS)) {
        throw new SQLException("the server has restarted, or has ended an idle session", "08006");
      }
    }
  }

  private void closeWitness() {
    synchronized (witnessGuard) {
      try {
        if (witnessOrNull != null) {
          witnessOrNull.close();
        }
      } catch (SQLException e) {
        // Its session is over either way.
      }
    }
  }

  @SuppressWarnings("deprecation") // nothing else lists the types
  private Connection connect(Properties with) throws SQLException {
    Connection connection = new Driver().connect(url, with);
    if (connection == null) {
      throw new SQLException(
          url + " is no address of a PostgreSQL database; it begins with jdbc:postgresql:",
          "08001");
    }
    try {
      requireNoRestart();
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
    // The driver changes to binary results when a statement comes again, and reads some values
    // differently then.
    QueryExecutor wire = connection.unwrap(BaseConnection.class).getQueryExecutor();
    List.copyOf(wire.getBinaryReceiveOids()).forEach(wire::removeBinaryReceiveOid);
    // The driver sends this JVM's zone, which overrides the option.
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET TIME ZONE 'UTC'");
      // A custom plan folds parameters, and may fail where a warmer connection's plan does not.
      statement.execute("SET plan_cache_mode = force_generic_plan");
    }
    connection.setAutoCommit(false);
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    return connection;
  }

  @Override
  public FailureKind kindOf(SQLException failure) {
    String state = failure.getSQLState() == null ? "" : failure.getSQLState();
    ServerErrorMessage told = toldOrNull(failure);
    if (told != null && told.getFile() != null && FILE_ACCESS.contains(told.getFile())) {
      return FailureKind.FATAL;
    } else if (state.equals("40001") || state.equals("40P01")) {
      return FailureKind.CONFLICT;
    } else if (isSurvived(told) && RAISE.equals(told.getRoutine())) {
      // PL/pgSQL can raise any state, and then the state says nothing about the server.
      return FailureKind.STATEMENT;
    } else if (state.equals("55P03")) {
      return FailureKind.LOCKED;
    } else if (state.equals("57014")) {
      return FailureKind.CANCELLED;
    } else if (state.equals("53200")) {
      return FailureKind.EXHAUSTED;
    } else if ((state.equals("XX000") || state.equals("08P01")) && isSurvived(told)) {
      // A client can bring these about, and must not be able to end all databases with them.
      return FailureKind.STATEMENT;
    }
    boolean fatal =
        state.startsWith("08")
            || state.startsWith("53")
            || state.startsWith("57P")
            || state.startsWith("58")
            || state.startsWith("F0")
            || state.startsWith("XX");
    return fatal ? FailureKind.FATAL : FailureKind.STATEMENT;
  }

  @Override
  public boolean isDamage(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(each ->
            each instanceof SQLException e
                && DAMAGE.contains(String.valueOf(e.getSQLState()))
                && kindOf(e) == FailureKind.FATAL);
  }

  @Override
  public long freeBytes() {
    return serverOrNull == null ? Long.MAX_VALUE : serverOrNull.freeBytes();
  }

  @Override
  public void discard() {
    if (serverOrNull != null) {
      serverOrNull.discard();
    }
  }

  @Override
  public boolean isLockTableFull(SQLException failure) {
    ServerErrorMessage told = toldOrNull(failure);
    return told != null && "53200".equals(told.getSQLState()) && "lock.c".equals(told.getFile());
  }

  @Override
  public boolean isVerdict(SQLException failure) {
    ServerErrorMessage told = toldOrNull(failure);
    return kindOf(failure) == FailureKind.STATEMENT
        && (told == null
            || RAISE.equals(told.getRoutine())
            || !OF_ONE_SERVER.contains(String.valueOf(failure.getSQLState())));
  }

  /** Whether the server itself says so, and goes on. */
  private static boolean isSurvived(ServerErrorMessage toldOrNull) {
    return toldOrNull != null && "ERROR".equals(toldOrNull.getSeverity());
  }

  private static ServerErrorMessage toldOrNull(SQLException failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof PSQLException told && told.getServerErrorMessage() != null) {
        return told.getServerErrorMessage();
      }
    }
    return null;
  }

  @Override
  public EngineTransaction begin(String schema, Patience patience) throws SQLException {
    PostgresTransaction transaction =
        new PostgresTransaction(this, outerOrNull == null ? take() : outerOrNull.nested());
    try {
      transaction.start(schema, patience);
      return transaction;
    } catch (SQLException e) {
      transaction.rollback();
      throw e;
    }
  }

  @Override
  public EngineControl control() {
    return control;
  }

  @Override
  PostgresTransactionControl controlOf(JdbcConnection connection) {
    return new PostgresTransactionControl(connection, control);
  }

  /** Rows whose partition depends on an OID count as rows of the table above it. */
  @Override
  String select(TableInfo table) {
    String own = super.select(table);
    Map<String, String> placed = control.placedByOid();
    String from = " FROM ONLY " + table.qualified();
    if (placed.containsKey(table.qualified())) {
      return own.replace(from, from + " WHERE false");
    }
    return placed.containsValue(table.qualified())
        ? own.replace(from, " FROM " + table.qualified())
        : own;
  }

  @Override
  public void clear() throws SQLException {
    onDefined(false);
    dropSpare();
    control.forget();
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      List<String> schemas = new ArrayList<>();
      try (ResultSet row =
          statement.executeQuery(
              "SELECT nspname FROM pg_namespace WHERE nspname <> 'information_schema'"
                  + " AND nspname NOT LIKE 'pg\\_%'")) {
        while (row.next()) {
          schemas.add(row.getString(1));
        }
      }
      if (!schemas.contains(MARK)) {
        refuseForeignTables(statement);
      }
      for (String schema : schemas) {
        statement.execute("DROP SCHEMA " + Dialect.quoted(schema) + " CASCADE");
      }
      statement.execute("CREATE SCHEMA public");
      statement.execute("CREATE SCHEMA " + MARK);
      connection.commit();
    }
    control.install();
  }

  @Override
  public void resume() throws SQLException {
    onDefined(false);
    dropSpare();
    control.forget();
    control.readFunctions();
  }

  @Override
  public PostgresMarks marks() {
    return new PostgresMarks(this);
  }

  /** What somebody keeps in a database must not be lost because its address was given to us. */
  private void refuseForeignTables(Statement statement) throws SQLException {
    try (ResultSet row =
        statement.executeQuery(
            "SELECT count(*) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                + " WHERE c.relkind IN ('r', 'p', 'v', 'm', 'S') AND"
                + OURS)) {
      row.next();
      if (row.getLong(1) > 0) {
        throw new SQLException(
            "the database at "
                + url
                + " holds tables that are not Lockstep's, and a replica would remove them; give it"
                + " an empty database of its own",
            "55006");
      }
    }
  }

  /** The condition that namespace n is the application's. */
  static final String OURS =
      " n.nspname NOT IN ('information_schema', '" + MARK + "') AND n.nspname NOT LIKE 'pg\\_%' ";

  @Override
  public List<TableInfo> tables() throws SQLException {
    return control.transactionInDefaultSchema(
        connection -> PostgresTables.read(connection.jdbc(), control.rows()));
  }

  @Override
  public Set<String> schemas() throws SQLException {
    return control.transactionInDefaultSchema(connection -> {
      Set<String> names = new HashSet<>();
      PostgresCatalog.each(
          connection.jdbc(),
          "SELECT n.nspname FROM pg_namespace n WHERE" + OURS,
          row -> names.add(row.getString(1)));
      return names;
    });
  }

  @Override
  public Loader loader() throws SQLException {
    return new PostgresLoader(connect(), control.layout(), serverOrNull);
  }

  @Override
  public Loader partialLoader() throws SQLException {
    return new PostgresLoader(connect(), control.layout(), null);
  }

  @Override
  public void close() {
    PostgresOuterTransaction outer = outerOrNull;
    if (outer != null) {
      outer.rollback();
    }
    control.close();
    dropSpare();
    super.close();
    closeWitness();
    if (serverOrNull != null) {
      serverOrNull.close();
    }
  }
}
