package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.SqlDescription;
import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.message.SqlResult;
import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.server.engine.Engine.Patience;
import java.sql.SQLException;
import java.util.List;
import org.h2.api.ErrorCode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * When H2 finds a conflict it rolls the transaction back and forgets its snapshot. So a second one
 * is begun together with the first, for the case that the order wants the transaction after all.
 *
 * <p>While it waits for a lock, H2 looks at nothing but an interrupt. To wait again and again for a
 * short time would do harm: a transaction of which a statement has failed, be it in waiting, is not
 * waited for any more by others, who then try without a pause, and without end.
 */
@NullMarked
final class H2Transaction extends JdbcTransaction {
  private static final int LONG_PATIENCE_MILLIS = 4_000;
  private static final int SHORT_PATIENCE_MILLIS = 200;
  private static final String START = "lockstep_start";
  private @Nullable H2Transaction twin;

  /** H2 has rolled it back; what is done on the connection now belongs to another one. */
  private boolean lost;

  // Guarded by this.
  private @Nullable Thread executing;
  private boolean cancelled;

  private H2Transaction(JdbcEngine engine, JdbcConnection connection) {
    super(engine, connection);
  }

  static H2Transaction begin(JdbcEngine engine, String schema, Patience patience)
      throws SQLException {
    H2Transaction first = new H2Transaction(engine, engine.take());
    try {
      first.start(schema, patience);
      if (patience == Patience.LONG) {
        first.twin = new H2Transaction(engine, engine.take());
        first.twin.start(schema, Patience.SHORT);
      }
      return first;
    } catch (SQLException e) {
      first.rollback();
      throw e;
    }
  }

  private void start(String schema, Patience patience) throws SQLException {
    startIn(schema);
    waitForLocks(patience == Patience.LONG ? LONG_PATIENCE_MILLIS : SHORT_PATIENCE_MILLIS);
    connection().run("SELECT 1");
    connection().run("SAVEPOINT " + START);
  }

  private void waitForLocks(int millis) throws SQLException {
    connection().run("SET LOCK_TIMEOUT " + millis);
  }

  @Override
  public SqlResult execute(
      String sql, List<SqlParameter> parameters, int maxRows, SqlStatement.Keys keys)
      throws SQLException {
    if (lost) {
      throw new SQLException("H2 has ended the transaction because of a conflict", "40001");
    }
    synchronized (this) {
      executing = Thread.currentThread();
      cancelled = false;
    }
    try {
      return H2Statements.run(
          connection(), sql, () -> super.execute(sql, parameters, maxRows, keys));
    } catch (SQLException e) {
      if (ended() && e.getErrorCode() == ErrorCode.LOCK_TIMEOUT_1) {
        throw new SQLException(
            "cancelled while waiting for a lock", "57014", ErrorCode.STATEMENT_WAS_CANCELED, e);
      }
      int code = e.getErrorCode();
      lost =
          code == ErrorCode.DEADLOCK_1
              || code == ErrorCode.CONCURRENT_UPDATE_1
              || H2Engine.isVictim(e);
      throw e;
    } finally {
      ended();
    }
  }

  /** H2 computes constant expressions while it prepares a statement. */
  @Override
  public SqlDescription describe(String sql) throws SQLException {
    return H2Statements.run(connection(), sql, () -> super.describe(sql));
  }

  /** Whether it was cancelled; this thread is not interrupted any more by that. */
  private synchronized boolean ended() {
    if (executing != null && cancelled) {
      Thread.interrupted();
    }
    executing = null;
    return cancelled;
  }

  @Override
  public void cancel() {
    synchronized (this) {
      cancelled = true;
      if (executing != null) {
        executing.interrupt();
      }
    }
    super.cancel();
  }

  @Override
  public void forEachRow(TableInfo table, RowConsumer consumer) throws SQLException {
    H2Buffers.setDumping(true);
    try {
      connection().forEachRow(table.select(Dialect.H2), H2Values::kept, consumer);
    } finally {
      H2Buffers.setDumping(false);
    }
  }

  @Override
  public void hurry() throws SQLException {
    waitForLocks(SHORT_PATIENCE_MILLIS);
  }

  @Override
  public void rewind() throws SQLException {
    if (lost) {
      throw new SQLException("H2 has ended the transaction because of a conflict", "40001");
    }
    connection().run("ROLLBACK TO SAVEPOINT " + START);
    chooseFirstSchema();
  }

  @Override
  boolean isIntact() {
    return !lost;
  }

  @Override
  public @Nullable EngineTransaction undisturbed() {
    H2Transaction other = twin;
    twin = null;
    rollback();
    return other;
  }

  @Override
  public void commit() throws SQLException {
    super.commit();
    endTwin();
  }

  @Override
  public void rollback() {
    super.rollback();
    endTwin();
  }

  private void endTwin() {
    if (twin != null) {
      twin.rollback();
      twin = null;
    }
  }
}
