package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.List;

/** A transaction of an {@link Engine}. One thread at a time. */
public interface EngineTransaction {
  /**
   * Executes one statement.
   *
   * @param sql ready for the engine
   * @param maxRows rows after which the result is cut off, or 0
   * @param keys generated values that are wanted
   */
  SqlResult execute(String sql, List<SqlParameter> parameters, int maxRows, SqlStatement.Keys keys)
      throws SQLException;

  /**
   * Hands over the rows of a table one by one, by their key, in a form of which {@link
   * Engine#loader} makes exactly the same.
   */
  void forEachRow(TableInfo table, RowConsumer consumer) throws SQLException;

  /** Takes rows. */
  interface RowConsumer {
    void accept(Object[] row) throws SQLException;
  }

  /** Its sequences, settings and written rows. */
  PostgresTransactionControl control();

  /** What a statement takes and gives. */
  SqlDescription describe(String sql) throws SQLException;

  /** Seeks names without a schema there from now on; no rollback to a savepoint undoes it. */
  void useSchema(String schema) throws SQLException;

  /**
   * Undoes everything and frees all locks, but keeps the snapshot.
   *
   * @throws SQLException if the engine has ended the transaction before
   */
  void rewind() throws SQLException;

  /**
   * Commits, and frees what belongs to it.
   *
   * @throws SQLException if it is not committed
   */
  void commit() throws SQLException;

  /** Rolls back, and frees what belongs to it. Does nothing if it has ended. */
  void rollback();
}
