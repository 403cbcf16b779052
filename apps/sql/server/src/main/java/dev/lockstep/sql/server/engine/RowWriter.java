package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.ResultHash;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Applies recorded rows with plain DELETE and INSERT statements. One thread at a time. */
@NullMarked
final class RowWriter {
  private static final int BATCH_ROWS = 500;

  private final JdbcConnection connection;
  private final PostgresControl.Layout layout;

  RowWriter(JdbcConnection connection, PostgresControl.Layout layout) {
    this.layout = layout;
    this.connection = connection;
  }

  /** What identifies a row physically. */
  private String rowId(TableInfo table) {
    return hasPartitions(table) ? "(tableoid::text || ctid::text)" : "ctid";
  }

  /** The name of a table in a statement that is to reach only its own rows. */
  private String only(TableInfo table) {
    return (hasPartitions(table) ? "" : "ONLY ") + table.qualified();
  }

  private boolean hasPartitions(TableInfo table) {
    return layout.partitioned().contains(table.qualified());
  }

  void write(RowChanges changes) throws SQLException {
    for (String name : changes.tables()) {
      TableInfo source = layout.tables().get(name);
      if (source == null) {
        throw new SQLException("rows were written to the unknown table " + name, "42P01");
      }
      TableInfo table = layout.destination(source);
      if (table.primaryKey().isEmpty() || !isStored(table, table.primaryKey())) {
        insert(table, deleteWithoutKey(table, changes.encoded(source)));
      } else {
        changes.forEachBatch(source, 0, rows -> touch(table, rows));
        changes.forEachBatch(
            source,
            -1,
            rows ->
                checkAllFound(
                    table, byKey("DELETE FROM " + only(table), table, rows) == rows.size()));
      }
      changes.forEachBatch(source, 1, rows -> insert(table, rows));
    }
  }

  /** A query for the stored columns, followed by {@link #rowId}. */
  private String scan(TableInfo table) {
    return Stream.concat(
            table.stored().stream().map(each -> Dialect.quoted(each.name())),
            Stream.of(rowId(table)))
        .collect(Collectors.joining(", ", "SELECT ", " FROM " + only(table)));
  }

  private static void checkAllFound(TableInfo table, boolean found) throws SQLException {
    if (!found) {
      throw new SQLException(
          "the rows to be removed from " + table.qualified() + " are not there", "02000");
    }
  }

  /** Makes the engine check for other writers of rows that stay the same. */
  private void touch(TableInfo table, List<Object[]> rows) throws SQLException {
    for (TableInfo.Column column : table.stored()) {
      if (!column.generatedAlways()) {
        String name = Dialect.quoted(column.name());
        byKey("UPDATE " + only(table) + " SET " + name + " = " + name, table, rows);
        return;
      }
    }
  }

  private long byKey(String change, TableInfo table, List<Object[]> rows) throws SQLException {
    List<Object[]> keys = new ArrayList<>();
    for (Object[] row : rows) {
      keys.add(project(table, row, table.primaryKey()));
    }
    return batch(change + where(table.primaryKey()), keys);
  }

  private static String where(List<String> columns) {
    return columns.stream()
        .map(each -> Dialect.quoted(each) + " = ?")
        .collect(Collectors.joining(" AND ", " WHERE ", ""));
  }

  /** Whether recorded rows have all these columns; they lack generated ones. */
  static boolean isStored(TableInfo table, List<String> columns) {
    return table.stored().stream().map(TableInfo.Column::name).toList().containsAll(columns);
  }

  /** Some columns of a recorded row. */
  static Object[] project(TableInfo table, Object[] row, List<String> columns) {
    List<String> stored = table.stored().stream().map(TableInfo.Column::name).toList();
    return columns.stream().map(name -> row[stored.indexOf(name)]).toArray();
  }

  /**
   * Equal rows cannot be told apart on other replicas, so all of them are deleted.
   *
   * @return those that must be inserted again
   */
  private List<Object[]> deleteWithoutKey(TableInfo table, Map<ByteBuffer, Integer> counts)
      throws SQLException {
    Map<ByteBuffer, Integer> wanted = new HashMap<>();
    counts.forEach((row, added) -> {
      if (added <= 0) {
        wanted.put(row, -added);
      }
    });
    List<Object[]> ids = new ArrayList<>();
    List<Object[]> surplus = new ArrayList<>();
    if (!wanted.isEmpty()) {
      connection.forEachRow(
          scan(table),
          found -> {
            Object[] row = Arrays.copyOf(found, found.length - 1);
            Integer left =
                wanted.computeIfPresent(
                    ByteBuffer.wrap(ResultHash.encoded(row)), (key, count) -> count - 1);
            if (left != null) {
              ids.add(new Object[] {found[row.length]});
              if (left < 0) {
                surplus.add(row);
              }
            }
          });
    }
    checkAllFound(table, wanted.values().stream().allMatch(left -> left <= 0));
    batch("DELETE FROM " + only(table) + " WHERE " + rowId(table) + " = ?", ids);
    return surplus;
  }

  private void insert(TableInfo table, List<Object[]> rows) throws SQLException {
    List<TableInfo.Column> stored = table.stored();

    batch(
        "INSERT INTO "
            + table.qualified()
            + stored.stream()
                .map(each -> Dialect.quoted(each.name()))
                .collect(Collectors.joining(", ", " (", ")"))
            + (stored.stream().anyMatch(TableInfo.Column::identity)
                ? " OVERRIDING SYSTEM VALUE"
                : "")
            + " VALUES ("
            + String.join(", ", Collections.nCopies(stored.size(), "?"))
            + ")",
        rows);
  }

  /** Returns how many rows were changed. */
  private long batch(String sql, List<Object[]> rows) throws SQLException {
    if (rows.isEmpty()) {
      return 0;
    }
    long changed = 0;
    try (PreparedStatement statement = connection.jdbc().prepareStatement(sql)) {
      int waiting = 0;
      for (Object[] row : rows) {
        for (int i = 0; i < row.length; i++) {
          // As text without a type, which the server reads as the column's type.
          statement.setObject(i + 1, row[i], Types.OTHER);
        }
        statement.addBatch();
        if (++waiting % BATCH_ROWS == 0) {
          changed += Arrays.stream(statement.executeBatch()).sum();
        }
      }
      return changed + Arrays.stream(statement.executeBatch()).sum();
    }
  }
}
