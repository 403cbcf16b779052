package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.postgresql.PGConnection;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection with the statements that were prepared on it. One thread at a time, but for {@link
 * #cancel}.
 */
final class JdbcConnection {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcConnection.class);
  private static final int STATEMENTS_MAX = 256;

  private record Key(String sql, SqlStatement.Keys keys) {}

  private record Prepared(PreparedStatement statement, List<SqlColumn> columnsOrNull) {}

  private JdbcEngine engine;
  private final Connection jdbc;
  private final BoundedInput input;
  private final Map<Key, Prepared> prepared = new LinkedHashMap<>(16, 0.75f, true);
  private String schema = "";
  private String plannedFor = "";

  private Consumer<ServerErrorMessage> listenerOrNull;

  /**
   * The {@linkplain JdbcEngine#generation generation} of the first thing that it {@link
   * #remember}s; 0 if there is none.
   */
  private long remembered;

  /** The savepoint that stands for its transaction within a {@link PostgresOuterTransaction}. */
  private final String savepointOrNull;

  JdbcConnection(JdbcEngine engine, Connection jdbc) {
    this(engine, jdbc, null);
  }

  JdbcConnection(JdbcEngine engine, Connection jdbc, String savepointOrNull) {
    this.savepointOrNull = savepointOrNull;
    this.engine = engine;
    this.jdbc = jdbc;
    input = BoundedInput.of(jdbc);
  }

  JdbcEngine engine() {
    return engine;
  }

  Connection jdbc() {
    return jdbc;
  }

  /** It goes on in this schema, which may be that of its own transaction. */
  void follow(JdbcEngine view) {
    engine = view;
  }

  /**
   * A prepared statement keeps the types of its parameters and columns, so the text of one that
   * uses the application's tables names the schema's generation.
   */
  private String current(String sql) {
    return "/* " + engine.generation() + " */ " + sql;
  }

  /**
   * It may keep something of the present schema, whatever is defined later: PL/pgSQL the types of a
   * function's variables, and the driver the names of types.
   */
  void remember() {
    remembered = remembered == 0 ? engine.generation() : remembered;
  }

  boolean isStale() {
    return remembered != 0 && remembered != engine.generation();
  }

  /** Names without a schema are sought there from now on. Within a transaction or before one. */
  void useSchema(String wanted) throws SQLException {
    String effective = effective(wanted);
    if (!effective.equals(schema)) {
      closeStatements();
      if (SessionScope.isOne(effective)) {
        run("SET search_path = " + PostgresSettings.path(effective));
      } else {
        jdbc.setSchema(effective);
      }
      schema = effective;
    }
  }

  private String effective(String wanted) {
    return wanted.isEmpty() ? Dialect.DEFAULT_SCHEMA : SessionScope.namesOf(wanted);
  }

  boolean usesSchema(String wanted) {
    return effective(wanted).equals(schema);
  }

  /** An engine may have returned to another schema. */
  void forgetSchema() {
    schema = "";
  }

  void run(String sql) throws SQLException {
    try (Statement statement = jdbc.createStatement()) {
      statement.execute(sql);
    }
  }

  /** The same with what comes in every transaction, and is not to be parsed each time. */
  void runPrepared(String sql) throws SQLException {
    prepare(sql, SqlStatement.Keys.NONE).statement.execute();
  }

  /** The same with values. */
  void runPrepared(String sql, List<Object> values) throws SQLException {
    PreparedStatement statement = prepare(sql, SqlStatement.Keys.NONE).statement;
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, values.get(i));
    }
    statement.execute();
  }

  /** Until the transaction ends, this hears what PostgreSQL says during {@link #execute}. */
  void listen(Consumer<ServerErrorMessage> listener) {
    listenerOrNull = listener;
  }

  private void takeNotices(Statement statement) throws SQLException {
    if (statement.isClosed()) {
      return;
    } else if (listenerOrNull != null) {
      for (SQLWarning each = statement.getWarnings(); each != null; each = each.getNextWarning()) {
        if (each instanceof PSQLWarning own && own.getServerErrorMessage() != null) {
          listenerOrNull.accept(own.getServerErrorMessage());
        }
      }
    }
    statement.clearWarnings();
  }

  private Prepared prepare(String sql, SqlStatement.Keys keys) throws SQLException {
    Key key = new Key(sql, keys);
    Prepared known = prepared.get(key);
    if (known != null) {
      return known;
    }
    PreparedStatement statement =
        !keys.wanted()
            ? jdbc.prepareStatement(sql)
            : keys.columns().isEmpty()
                ? jdbc.prepareStatement(sql, Statement.RETURN_GENERATED_KEYS)
                : jdbc.prepareStatement(sql, keys.columns().toArray(new String[0]));
    Prepared made = new Prepared(statement, null);
    prepared.put(key, made);
    if (prepared.size() > STATEMENTS_MAX) {
      Key oldest = prepared.keySet().iterator().next();
      close(prepared.remove(oldest));
    }
    return made;
  }

  SqlResult execute(String sql, List<SqlParameter> parameters, int maxRows, SqlStatement.Keys keys)
      throws SQLException {
    return execute(sql, parameters, maxRows, keys, false);
  }

  /** The same with the values of a {@link SessionScope}, if they are wanted as text. */
  SqlResult execute(
      String sql,
      List<SqlParameter> parameters,
      int maxRows,
      SqlStatement.Keys keys,
      boolean asText)
      throws SQLException {
    String text = current(sql);
    Prepared known = prepare(text, keys);
    PreparedStatement statement = known.statement;
    try {
      statement.setMaxRows(maxRows);
      input.countRows(true);
      JdbcParameters.bind(statement, parameters);
      if (statement.execute()) {
        try (ResultSet results = statement.getResultSet()) {
          List<SqlColumn> columns = known.columnsOrNull;
          if (columns == null || !JdbcRows.haveTypes(results.getMetaData(), columns)) {
            columns = JdbcRows.columns(results.getMetaData());
            prepared.put(new Key(text, keys), new Prepared(statement, columns));
          }
          return SqlResult.ofRows(read(results, columns, asText));
        }
      }
      long count = Math.max(0, statement.getLargeUpdateCount());
      SqlRows generated = null;
      if (keys.wanted()) {
        try (ResultSet results = statement.getGeneratedKeys()) {
          List<SqlColumn> columns = JdbcRows.columns(results.getMetaData());
          generated = columns.isEmpty() ? null : read(results, columns, asText);
        }
      }
      return new SqlResult(null, count, generated);
    } finally {
      input.countRows(false);
      takeNotices(statement);
    }
  }

  /** Executes a change once with each list of values; returns how many rows each changed. */
  long[] executeBatch(String sql, List<List<SqlParameter>> values) throws SQLException {
    return executeBatch(prepare(current(sql), SqlStatement.Keys.NONE).statement, values);
  }

  private long[] executeBatch(PreparedStatement statement, List<List<SqlParameter>> values)
      throws SQLException {
    try {
      statement.setMaxRows(0);
      statement.clearBatch();
      for (List<SqlParameter> parameters : values) {
        JdbcParameters.bind(statement, parameters);
        statement.addBatch();
      }
      return statement.executeLargeBatch();
    } finally {
      takeNotices(statement);
    }
  }

  private SqlRows read(ResultSet results, List<SqlColumn> columns, boolean asText)
      throws SQLException {
    if (columns.isEmpty()) {
      throw new SQLException("the result has no columns; select at least one value", "0A000");
    }
    return JdbcRows.read(
        results, engine.withCurrentTypes(results, columns, asText ? "" : schema), asText);
  }

  /** See {@link CopiedRows#forEach}. */
  void forEachRow(String query, EngineTransaction.RowConsumer consumer) throws SQLException {
    CopiedRows.forEach(jdbc.unwrap(PGConnection.class), query, consumer);
  }

  /** Starts a query whose rows are read over several steps. */
  SizedCursor openCursor(String sql) throws SQLException {
    return new SizedCursor(jdbc, sql);
  }

  SqlDescription describe(String sql) throws SQLException {
    try (PreparedStatement statement = jdbc.prepareStatement(current(sql))) {
      List<String> parameters = new ArrayList<>();
      ParameterMetaData takes = statement.getParameterMetaData();
      for (int i = 1; i <= takes.getParameterCount(); i++) {
        parameters.add(String.valueOf(takes.getParameterTypeName(i)));
      }
      return new SqlDescription(
          statement.getMetaData() == null ? null : JdbcRows.columns(statement.getMetaData()),
          parameters);
    }
  }

  /** Ends whatever the server does for it. The caller makes sure that this is meant to be ended. */
  void cancel() {
    try {
      jdbc.unwrap(PGConnection.class).cancelQuery();
    } catch (SQLException e) {
      LOG.debug("a connection cannot be cancelled", e);
    }
  }

  /** A nested one does not know for which settings those before it have planned. */
  void discardPlansUnlessFor(String settings) throws SQLException {
    remember();
    String wanted = current(settings);
    if (isNested() || !wanted.equals(plannedFor)) {
      run("DISCARD PLANS");
      plannedFor = wanted;
    }
  }

  boolean isNested() {
    return savepointOrNull != null;
  }

  void commit() throws SQLException {
    if (isNested()) {
      run("RELEASE " + savepointOrNull + "; SAVEPOINT " + savepointOrNull);
    } else {
      jdbc.commit();
    }
  }

  /** Rolls back; whether the connection is still of use. */
  boolean rollbackQuietly() {
    try {
      if (isNested()) {
        run("ROLLBACK TO " + savepointOrNull);
      } else if (jdbc.getAutoCommit()) {
        jdbc.setAutoCommit(false);
      } else {
        jdbc.rollback();
      }
      return true;
    } catch (SQLException e) {
      LOG.debug("a connection that cannot roll back is dropped", e);
      return false;
    }
  }

  private void closeStatements() {
    prepared.values().forEach(JdbcConnection::close);
    prepared.clear();
  }

  private static void close(Prepared prepared) {
    try {
      prepared.statement.close();
    } catch (SQLException e) {
      LOG.debug("a prepared statement cannot be closed", e);
    }
  }

  void discard() {
    try {
      if (isNested()) {
        closeStatements();
        run("RELEASE " + savepointOrNull);
      } else {
        jdbc.close();
      }
    } catch (SQLException e) {
      LOG.debug("a connection cannot be closed", e);
    }
  }
}
