package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.engine.Engine.Patience;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * A transaction of {@link PostgresEngine}. A round trip costs more than most statements, so it
 * makes few.
 */
final class PostgresTransaction implements EngineTransaction {
  private static final String START = "lockstep_start";

  private static final String SNAPSHOT = "; SELECT; SAVEPOINT " + START;

  /** What certainly returns no rows, of which a batch would say nothing. */
  private static final Pattern PLAIN_CHANGE =
      Pattern.compile("(?is)\\s*+(insert|update|delete)\\b(?!.*returning)");

  private final PostgresEngine engine;
  private final JdbcConnection connection;
  private String firstSchema = "";
  private String schema = "";
  private boolean schemaChanged;
  private volatile boolean ended;
  private PostgresTransactionControl control;

  PostgresTransaction(PostgresEngine engine, JdbcConnection connection) {
    this.connection = connection;
    this.engine = engine;
  }

  static boolean isPlainChange(String sql) {
    return PLAIN_CHANGE.matcher(sql).lookingAt();
  }

  void startWithoutSnapshot(String first) throws SQLException {
    firstSchema = first;
    schema = first;
    connection.useSchema(first);
    // Settings are undone with the transaction in which they were made.
    connection.commit();
  }

  void start(String schema, Patience patience) throws SQLException {
    startWithoutSnapshot(schema);
    int millis =
        switch (patience) {
          case SHORT -> 200;
          case LONG -> 4000;
          case UNLIMITED -> 0;
        };
    connection.runPrepared("SET LOCAL lock_timeout = " + millis + SNAPSHOT);
  }

  /** As PostgreSQL writes them, which it reads again without loss. */
  @Override
  public void forEachRow(TableInfo table, RowConsumer consumer) throws SQLException {
    List<TableInfo.Column> columns = table.stored();
    connection.forEachRow(
        engine.select(table),
        row -> {
          for (int i = 0; i < row.length; i++) {
            if (columns.get(i).typeName().equals("bytea") && row[i] instanceof String hex) {
              row[i] = HexFormat.of().parseHex(hex, "\\x".length(), hex.length());
            }
          }
          consumer.accept(row);
        });
  }

  @Override
  public void rewind() throws SQLException {
    connection.run("ROLLBACK TO " + START);

    schema = firstSchema;
    chooseAgain();
  }

  JdbcConnection connection() {
    return connection;
  }

  @Override
  public SqlResult execute(
      String sql, List<SqlParameter> parameters, int maxRows, SqlStatement.Keys keys)
      throws SQLException {
    return connection.execute(sql, parameters, maxRows, keys, SessionScope.wantsText(schema));
  }

  @Override
  public PostgresTransactionControl control() {
    if (control == null) {
      control = engine.controlOf(connection);
    }
    return control;
  }

  @Override
  public SqlDescription describe(String sql) throws SQLException {
    return connection.describe(sql);
  }

  /** See {@link JdbcConnection#follow}. */
  void follow(JdbcEngine view) {
    control = view.controlOf(connection);
    connection.follow(view);
  }

  /** Others have used its connection. */
  void forgetSchema() {
    schemaChanged = true;
    connection.forgetSchema();
  }

  @Override
  public void useSchema(String wanted) throws SQLException {
    schemaChanged = true;
    schema = wanted;
    connection.useSchema(wanted);
  }

  /**
   * The same, but without a round trip after each rollback as long as names mean what they did at
   * first.
   */
  void useSchemaIfOther(String wanted) throws SQLException {
    if (schemaChanged || !connection.usesSchema(wanted)) {
      useSchema(wanted);
    } else {
      schema = wanted;
    }
  }

  /** An engine may undo the choice of a schema when it rolls back, or not. */
  private void chooseAgain() throws SQLException {
    if (schemaChanged) {
      connection.forgetSchema();
      connection.useSchema(schema);
    }
  }

  void rollbackTo(String name) throws SQLException {
    connection.run("ROLLBACK TO SAVEPOINT " + Dialect.quoted("s_" + name));
    chooseAgain();
  }

  @Override
  public void commit() throws SQLException {
    commit(null);
  }

  void commit(CommitMark markOrNull) throws SQLException {
    if (connection.jdbc().unwrap(BaseConnection.class).getTransactionState()
        != TransactionState.OPEN) {
      rollback();
      throw new SQLException("the engine has ended the transaction by itself", "40001");
    }
    boolean committed = false;
    try {
      if (markOrNull == null) {
        connection.commit();
      } else {
        PostgresMarks.commit(connection, markOrNull);
      }
      committed = true;
    } finally {
      if (committed) {
        end(true);
      } else {
        rollback();
      }
    }
  }

  @Override
  public void rollback() {
    if (!ended) {
      end(connection.rollbackQuietly());
    }
  }

  private void end(boolean reusable) {
    ended = true;
    connection.listen(null);
    if (schemaChanged) {
      connection.forgetSchema();
    }
    engine.giveBack(connection, reusable);
  }
}
