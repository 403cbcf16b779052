package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.message.SqlResult;
import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.server.engine.Engine.FailureKind;
import dev.lockstep.sql.reader.release6.server.engine.Engine.Patience;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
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
  private static final String BATCH = "lockstep_batch";
  private static final String PATIENT = "SET LOCAL lock_timeout = 4000";
  private static final String IMPATIENT = "SET LOCAL lock_timeout = 200";
  private static final String SNAPSHOT = "; SELECT; SAVEPOINT " + START;

  /** With a savepoint around it a batch takes three round trips. */
  private static final int TOGETHER_LEAST = 4;

  /** Beside more round trips than these, those of a savepoint do not matter. */
  private static final int REMEMBERED_MAX = 32;

  /** What certainly returns no rows, of which a batch would say nothing. */
  private static final Pattern PLAIN_CHANGE =
      Pattern.compile("(?is)\\s*+(insert|update|delete)\\b(?!.*returning)");

  private static final Pattern CHECKS_NOW =
      Pattern.compile("(?is)\\s*+set\\s+constraints\\b.*\\bimmediate\\b");

  private interface Work<T> {
    T run() throws SQLException;
  }

  private final PostgresEngine engine;

  /**
   * All that was done, to get back to where a batch began that fails. Null if that takes a
   * savepoint: in a long transaction, and in one that may go on after a failure.
   */
  private List<Work<?>> doneOrNull = new ArrayList<>();

  private boolean hurried;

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
    connection().runPrepared(patience == Patience.LONG ? PATIENT + SNAPSHOT : IMPATIENT + SNAPSHOT);
  }

  @Override
  public SqlResult execute(
      String sql, List<SqlParameter> parameters, int maxRows, SqlStatement.Keys keys)
      throws SQLException {
    PostgresOuterTransaction outer = engine.outerOrNull();
    if (outer != null && CHECKS_NOW.matcher(sql).lookingAt()) {
      outer.requireDeferred();
    }
    return remembered(() -> super.execute(sql, parameters, maxRows, keys));
  }

  @Override
  public SqlResult executeForChecksum(String sql, List<SqlParameter> parameters)
      throws SQLException {
    return remembered(() -> connection().execute(sql, parameters, 0, SqlStatement.Keys.NONE));
  }

  private SqlResult remembered(Work<SqlResult> work) throws SQLException {
    SqlResult result = work.run();
    remember(work);
    return result;
  }

  private void remember(Work<?> work) {
    if (doneOrNull != null && doneOrNull.size() < REMEMBERED_MAX) {
      doneOrNull.add(work);
    } else {
      doneOrNull = null;
    }
  }

  @Override
  public long[] executeTogetherOrNull(String sql, List<List<SqlParameter>> values)
      throws SQLException {
    if (values.size() < TOGETHER_LEAST || !isPlainChange(sql)) {
      return null;
    }
    return together(() -> connection().executeBatch(sql, values), values.size());
  }

  @Override
  public long[] sumTogetherOrNull(String sql, List<List<SqlParameter>> values, RowConsumer returned)
      throws SQLException {
    return values.size() < TOGETHER_LEAST
        ? null
        : together(() -> connection().executeBatchAndSum(sql, values, returned), values.size());
  }

  /** What it does cannot be repeated from {@link #doneOrNull}. */
  @Override
  public TransactionControl control() {
    doneOrNull = null;
    return super.control();
  }

  private long[] together(Work<long[]> batch, int size) throws SQLException {
    if (doneOrNull == null) {
      connection().run("SAVEPOINT " + BATCH);
      long[] counts = countsOrNull(batch, size);
      connection().run((counts == null ? "ROLLBACK TO " + BATCH + "; " : "") + "RELEASE " + BATCH);
      return counts;
    }
    long[] counts = countsOrNull(batch, size);
    if (counts == null) {
      doAgain();
    } else {
      remember(batch);
    }
    return counts;
  }

  private long[] countsOrNull(Work<long[]> batch, int size) throws SQLException {
    try {
      long[] counts = batch.run();
      // An address may have the driver rewrite batches, which then have no counts.
      return Arrays.stream(counts, 0, size).anyMatch(count -> count < 0) ? null : counts;
    } catch (SQLException e) {
      if (engine.kindOf(e) != FailureKind.STATEMENT) {
        throw e;
      }
      return null;
    }
  }

  private void doAgain() throws SQLException {
    List<Work<?>> done = doneOrNull;
    rewind();
    doneOrNull = null;
    for (Work<?> each : done) {
      each.run();
    }
  }

  @Override
  public void savepoint(String name) throws SQLException {
    doneOrNull = null;
    super.savepoint(name);
  }

  @Override
  public void useSchema(String wanted) throws SQLException {
    doneOrNull = null;
    super.useSchema(wanted);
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
    connection().run("ROLLBACK TO " + START + (hurried ? "; " + IMPATIENT : ""));
    doneOrNull = new ArrayList<>();
    chooseFirstSchema();
  }

  @Override
  public EngineTransaction undisturbed() throws SQLException {
    hurried = true;
    rewind();
    return this;
  }

  @Override
  public void hurry() throws SQLException {
    hurried = true;
    connection().runPrepared(IMPATIENT);
  }

  @Override
  public void checkDeferred() throws SQLException {
    if (engine.defers() && !connection().isNested()) {
      connection().runPrepared(IMPATIENT + "; SET CONSTRAINTS ALL IMMEDIATE");
    }
  }

  @Override
  boolean isIntact() throws SQLException {
    return connection().jdbc().unwrap(BaseConnection.class).getTransactionState()
        == TransactionState.OPEN;
  }
}
