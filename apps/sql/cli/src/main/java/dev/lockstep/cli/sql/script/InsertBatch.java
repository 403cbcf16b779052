package dev.lockstep.cli.sql.script;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Sends INSERTs in batches. With auto-commit each batch is a transaction. A batch that fails is
 * sent again in halves. That finds the line at fault, stores all rows before it, and fits batches
 * to any limit on the size of a transaction.
 */
@NullMarked
final class InsertBatch {
  private static final int ROWS_MAX = 2_000;

  private final Connection connection;

  private final ScriptReport report;
  private final List<Insert> pending = new ArrayList<>();
  private long pendingSize;
  private long sizeMax = 512 << 10;

  InsertBatch(Connection connection, ScriptReport report) {
    this.connection = connection;

    this.report = report;
  }

  void add(Insert insert) throws SQLException {
    long size = insert.size();
    if (!pending.isEmpty()) {
      Insert first = pending.get(0);
      boolean alike =
          first.values().isEmpty() ? insert.values().isEmpty() : first.sql().equals(insert.sql());
      if (!alike || pending.size() == ROWS_MAX || pendingSize + size > sizeMax) {
        flush();
      }
    }
    pending.add(insert);
    pendingSize += size;
  }

  /** Sends what was added, unless an error has stopped the script. */
  void flush() throws SQLException {
    List<Insert> inserts = List.copyOf(pending);
    clear();
    if (!inserts.isEmpty()) {
      send(inserts);
    }
  }

  void clear() {
    pending.clear();
    pendingSize = 0;
  }

  private void send(List<Insert> inserts) throws SQLException {
    if (report.isStopped()) {
      return;
    }
    boolean autoCommit = connection.getAutoCommit();
    try {
      // The driver may commit a part of a batch.
      report.addRows(autoCommit ? commit(inserts) : execute(inserts));
    } catch (SQLException e) {
      if (inserts.size() == 1 || !autoCommit || ScriptReport.isFatal(e)) {
        report.error(inserts.get(0).line(), inserts.get(inserts.size() - 1).line(), e);
        return;
      }
      if ("54000".equals(e.getSQLState())) {
        sizeMax = Math.min(sizeMax, inserts.stream().mapToLong(Insert::size).sum() / 2);
      }
      send(inserts.subList(0, inserts.size() / 2));
      send(inserts.subList(inserts.size() / 2, inserts.size()));
    }
  }

  private long commit(List<Insert> inserts) throws SQLException {
    connection.setAutoCommit(false);
    try {
      long rows = execute(inserts);
      connection.commit();
      return rows;
    } finally {
      connection.rollback();
      connection.setAutoCommit(true);
    }
  }

  private long execute(List<Insert> inserts) throws SQLException {
    if (inserts.get(0).values().isEmpty()) {
      try (Statement statement = connection.createStatement()) {
        for (Insert insert : inserts) {
          statement.addBatch(insert.sql());
        }
        return rows(statement.executeLargeBatch());
      }
    }
    try (PreparedStatement statement = connection.prepareStatement(inserts.get(0).sql())) {
      for (Insert insert : inserts) {
        for (int i = 0; i < insert.values().size(); i++) {
          Object value = insert.values().get(i);
          if (value instanceof byte[] bytes) {
            statement.setBytes(i + 1, bytes);
          } else {
            statement.setObject(i + 1, value, Types.OTHER);
          }
        }
        statement.addBatch();
      }
      return rows(statement.executeLargeBatch());
    }
  }

  private static long rows(long[] counts) {
    return Arrays.stream(counts).filter(count -> count > 0).sum();
  }
}
