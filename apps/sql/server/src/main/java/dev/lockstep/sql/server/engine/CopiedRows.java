package dev.lockstep.sql.server.engine;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/**
 * Reads a query's rows as texts through {@code COPY}, which keeps one row in the heap. A cursor
 * fetches a number of rows before their size is known.
 */
@NullMarked
final class CopiedRows {
  private static final String ESCAPES = "bfnrtv";
  private static final String ESCAPED = "\b\f\n\r\t\013";

  private CopiedRows() {}

  /** The consumer must not use the connection. If it fails, so may the transaction. */
  static void forEach(PGConnection connection, String query, EngineTransaction.RowConsumer consumer)
      throws SQLException {
    CopyOut copy = connection.getCopyAPI().copyOut("COPY (" + query + ") TO STDOUT");
    try {
      for (@Nullable Object[] row = next(copy); row != null; row = next(copy)) {
        consumer.accept(row);
      }
    } catch (SQLException | RuntimeException e) {
      try {
        abandon(connection, copy);
      } catch (SQLException cancelled) {
        e.addSuppressed(cancelled);
      }
      throw e;
    }
  }

  /** The driver's own cancellation leaves unread rows in the connection. */
  private static void abandon(PGConnection connection, CopyOut copy) throws SQLException {
    if (copy.isActive()) {
      connection.cancelQuery();
    }
    while (copy.isActive()) {
      copy.readFromCopy();
    }
  }

  private static @Nullable Object @Nullable [] next(CopyOut copy) throws SQLException {
    byte[] line = copy.readFromCopy();
    if (line == null) {
      return null;
    }
    @Nullable Object[] row = new Object[copy.getFieldCount()];
    for (int column = 0, at = 0; column < row.length; column++, at++) {
      boolean isNull = line[at] == '\\' && line[at + 1] == 'N';
      int length = 0;
      for (; line[at] != '\t' && line[at] != '\n'; at++) {
        byte next = line[at];
        line[length++] = next == '\\' ? unescaped(line[++at]) : next;
      }
      row[column] = isNull ? null : new String(line, 0, length, StandardCharsets.UTF_8);
    }
    return row;
  }

  private static byte unescaped(byte letter) {
    int known = ESCAPES.indexOf(letter);
    return known < 0 ? letter : (byte) ESCAPED.charAt(known);
  }
}
