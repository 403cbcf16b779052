package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a query's rows in batches of a bounded size. PostgreSQL fetches by count, so a second
 * cursor runs ahead and reads the rows' lengths. Unlike {@link CopiedRows}, it leaves the
 * connection free between two rows.
 */
@NullMarked
final class SizedCursor {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int BATCH_ROWS = 1000;

  private final Connection connection;
  private final String query;
  private final ResultSet lengths;
  private @Nullable ResultSet rows;
  private int leftInBatch;

  /** The query must give the same rows in the same order twice. */
  SizedCursor(Connection connection, String query) throws SQLException {
    this.connection = connection;
    this.query = query;
    lengths =
        open("SELECT pg_catalog.octet_length(ROW(r.*)::text) FROM (" + query + ") r", BATCH_ROWS);
  }

  /** The cursor at its next row. At the end it closes itself and returns null. */
  @Nullable ResultSet next() throws SQLException {
    if (leftInBatch == 0) {
      leftInBatch = measureBatch();
    }
    ResultSet open = rows == null ? open(query, leftInBatch) : rows;
    rows = open;
    open.setFetchSize(leftInBatch--);
    if (open.next()) {
      return open;
    }
    lengths.close();
    open.close();
    return null;
  }

  private int measureBatch() throws SQLException {
    int count = 0;
    long bytes = 0;
    for (; count < BATCH_ROWS && bytes < BATCH_BYTES && lengths.next(); count++) {
      bytes += lengths.getInt(1);
    }
    LargeResults.admit(bytes);
    return count;
  }

  private ResultSet open(String sql, int fetchSize) throws SQLException {
    Statement statement = connection.createStatement();
    statement.closeOnCompletion();
    statement.setFetchSize(fetchSize);
    return statement.executeQuery(sql);
  }
}
