package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes rows in by batches of INSERT. */
abstract class JdbcLoader implements Engine.Loader {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcLoader.class);
  private static final int BATCH_ROWS = 500;

  private final Connection connection;

  private TableInfo table;
  private PreparedStatement insert;
  private int waiting;
  private long waitingBytes;

  JdbcLoader(Connection connection) {
    this.connection = connection;
  }

  /** How the value of a column is written in a statement. */
  abstract String marker(TableInfo.Column column);

  /** The table into which rows of a table are inserted. */
  TableInfo destination(TableInfo of) {
    return of;
  }

  /** What the driver is given for a row that was kept. */
  Object[] values(TableInfo of, Object[] row) throws SQLException {
    return row;
  }

  @Override
  public void add(TableInfo to, Object[] kept) throws SQLException {
    Object[] row = values(to, kept);
    if (to != table) {
      flush();
      table = to;
      TableInfo into = destination(to);
      insert =
          connection.prepareStatement("INSERT INTO " + into.qualified() + columnsAndValues(into));
    }
    for (int i = 0; i < row.length; i++) {
      if (row[i] == null) {
        insert.setNull(i + 1, Types.NULL);
      } else if (row[i] instanceof byte[] bytes) {
        insert.setBytes(i + 1, bytes);
      } else if (row[i] instanceof Object[] array) {
        insert.setArray(i + 1, connection.createArrayOf("varchar", array));
      } else {
        insert.setObject(i + 1, row[i]);
      }
    }
    insert.addBatch();
    waitingBytes += RowBatches.bytesOf(kept);
    if (++waiting == BATCH_ROWS || waitingBytes > RowBatches.BYTES_MAX) {
      executeBatch();
    }
  }

  private void executeBatch() throws SQLException {
    insert.executeBatch();
    waiting = 0;
    waitingBytes = 0;
  }

  private String columnsAndValues(TableInfo of) {
    List<TableInfo.Column> stored = of.stored();
    if (stored.isEmpty()) {
      return " DEFAULT VALUES";
    }
    return " ("
        + String.join(", ", stored.stream().map(c -> Dialect.quoted(c.name())).toList())
        + ")"
        + (stored.stream().anyMatch(TableInfo.Column::identity) ? " OVERRIDING SYSTEM VALUE" : "")
        + " VALUES ("
        + String.join(", ", stored.stream().map(this::marker).toList())
        + ")";
  }

  private void flush() throws SQLException {
    if (insert != null) {
      if (waiting > 0) {
        executeBatch();
      }
      insert.close();
      insert = null;
    }
  }

  @Override
  public void finish() throws SQLException {
    flush();
    connection.commit();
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
