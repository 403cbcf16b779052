package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.server.engine.Engine.Patience;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * A transaction of {@link PostgresEngine}. A round trip costs more than most statements, so it
 * makes few.
 */
final class PostgresTransaction extends JdbcTransaction {
  private static final String START = "lockstep_start";

  private static final String SNAPSHOT = "; SELECT; SAVEPOINT " + START;

  /** What certainly returns no rows, of which a batch would say nothing. */
  private static final Pattern PLAIN_CHANGE =
      Pattern.compile("(?is)\\s*+(insert|update|delete)\\b(?!.*returning)");

  private final PostgresEngine engine;

  PostgresTransaction(PostgresEngine engine, JdbcConnection connection) {
    super(engine, connection);
    this.engine = engine;
  }

  static boolean isPlainChange(String sql) {
    return PLAIN_CHANGE.matcher(sql).lookingAt();
  }

  void startWithoutSnapshot(String schema) throws SQLException {
    startIn(schema);
    // Settings are undone with the transaction in which they were made.
    connection().commit();
  }

  void start(String schema, Patience patience) throws SQLException {
    startWithoutSnapshot(schema);
    int millis =
        switch (patience) {
          case SHORT -> 200;
          case LONG -> 4000;
          case UNLIMITED -> 0;
        };
    connection().runPrepared("SET LOCAL lock_timeout = " + millis + SNAPSHOT);
  }

  /** As PostgreSQL writes them, which it reads again without loss. */
  @Override
  public void forEachRow(TableInfo table, RowConsumer consumer) throws SQLException {
    List<TableInfo.Column> columns = table.stored();
    connection()
        .forEachRow(
            engine.select(table),
            (row, i) ->
                columns.get(i - 1).typeName().equals("bytea") ? row.getBytes(i) : row.getString(i),
            consumer);
  }

  @Override
  public void rewind() throws SQLException {
    connection().run("ROLLBACK TO " + START);

    chooseFirstSchema();
  }

  @Override
  boolean isIntact() throws SQLException {
    return connection().jdbc().unwrap(BaseConnection.class).getTransactionState()
        == TransactionState.OPEN;
  }
}
