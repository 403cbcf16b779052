package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the stored columns of a table as texts, about a megabyte at a time and in no order. It
 * keeps no cursor, so its transaction can free its locks between two steps.
 */
@NullMarked
public final class TableReader {
  private static final long STEP_BYTES = 1 << 20;
  private static final int STEP_ROWS_MAX = 10_000;
  private static final String START = "(0,0)";

  private final JdbcConnection connection;
  private final String columns;

  /** The tables that have the rows which are left; see {@link EngineControl#placedByOid}. */
  private final Deque<String> parts = new ArrayDeque<>();

  private String after = START;
  private int limit = 1;
  private int rows;
  private long bytes;

  /**
   * @param placed see {@link EngineControl#placedByOid}
   */
  TableReader(JdbcConnection connection, TableInfo table, Map<String, String> placed) {
    this.connection = connection;
    columns =
        table.stored().stream()
            .map(each -> Dialect.quoted(each.name()) + ", ")
            .collect(Collectors.joining());

    if (!placed.containsKey(table.qualified())) {
      parts.add(table.qualified());
    }
    placed.forEach((part, whole) -> {
      if (whole.equals(table.qualified())) {
        parts.add(part);
      }
    });
  }

  /**
   * Hands over the next rows, and returns whether more may follow. Its first step has one at most.
   */
  public boolean step(EngineTransaction.RowConsumer consumer) throws SQLException {
    if (parts.isEmpty()) {
      return false;
    }
    rows = 0;
    bytes = 0;
    // Only a scan by place gives the rows in the order of their places.
    connection.run("SET LOCAL enable_seqscan = off");
    connection.forEachRow(
        "SELECT %sctid FROM ONLY %s WHERE ctid > '%s' LIMIT %d"
            .formatted(columns, parts.getFirst(), after, limit),
        row -> {
          rows++;
          bytes += RowBatches.bytesOf(row);
          after = (String) row[row.length - 1];
          consumer.accept(Arrays.copyOf(row, row.length - 1));
        });
    connection.run("SET LOCAL enable_seqscan TO DEFAULT");
    if (rows < limit) {
      parts.removeFirst();
      after = START;
    } else {
      limit = Math.clamp(limit * STEP_BYTES / bytes, 1, Math.min(STEP_ROWS_MAX, 16 * limit));
    }
    return !parts.isEmpty();
  }

  /** Hands over all rows that are left. */
  public void forEach(EngineTransaction.RowConsumer consumer) throws SQLException {
    for (boolean hasMore = true; hasMore; ) {
      hasMore = step(consumer);
    }
  }

  /** Any one row. */
  public Optional<Object[]> first() throws SQLException {
    List<Object[]> found = new ArrayList<>();
    for (boolean hasMore = true; hasMore && found.isEmpty(); ) {
      hasMore = step(found::add);
    }
    return found.stream().findFirst();
  }
}
