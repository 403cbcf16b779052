package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Does the work of PostgreSQL's constraint triggers for recorded rows, which are applied with
 * triggers switched off. The statement itself has checked immediate constraints against its
 * snapshot; what remains is concurrent transactions and deferred constraints.
 */
@NullMarked
final class PostgresConstraints {
  /** The values of a key, and a parameter marker for each. */
  private record Key(List<String> markers, List<Object> values) {}

  private final PostgresControl.Layout layout;
  private final RowChanges changes;
  private final List<DatabaseSchema.Reference> references;

  /** For the rows of one step. */
  PostgresConstraints(PostgresControl.Layout layout, RowChanges changes) {

    this.layout = layout;
    this.changes = changes;
    references =
        layout.schema().references().stream()
            .filter(each -> !written(each.child()).isEmpty() || !written(each.parent()).isEmpty())
            .toList();
  }

  /** The written tables that hold rows of a table: itself, or its partitions. */
  private List<TableInfo> written(@Nullable String whole) {
    return changes.tables().stream()
        .filter(name ->
            name.equals(whole)
                || (whole != null
                    && layout.partitioned().contains(whole)
                    && layout.schema().isPartOf(name, whole)))
        .map(layout.tables()::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** The keys without null that added (1) or removed (-1) rows of a table have. */
  private Set<Key> keys(@Nullable String whole, List<String> columns, int sign)
      throws SQLException {
    Set<Key> keys = new LinkedHashSet<>();
    for (TableInfo table : written(whole)) {
      if (RowWriter.isStored(table, columns)) {
        List<String> markers = markers(Objects.requireNonNull(whole), columns);
        changes.forEachBatch(
            table,
            sign,
            rows -> {
              for (Object[] row : rows) {
                keys.add(new Key(markers, Arrays.asList(RowWriter.project(table, row, columns))));
              }
            });
      }
    }
    keys.removeIf(key -> key.values.contains(null));
    return keys;
  }

  /** Markers for texts that are read as the types of a table's columns. */
  private static List<String> markers(String table, List<String> columns) {
    return columns.stream()
        .map(column -> "COALESCE(?, (NULL::" + table + ")." + Dialect.quoted(column) + ")")
        .toList();
  }

  private Set<Key> removedParentKeys(DatabaseSchema.Reference reference) throws SQLException {
    Set<Key> keys = keys(reference.parent(), reference.parentColumns(), -1);
    keys.removeAll(keys(reference.parent(), reference.parentColumns(), 1));
    return keys;
  }

  boolean areDeferrable() {
    return references.stream().anyMatch(DatabaseSchema.Reference::deferrable);
  }

  boolean deferredHold(JdbcConnection connection) throws SQLException {
    return hold(connection, true);
  }

  /**
   * Rows that had no parent before need none now, because a foreign key can be {@code NOT VALID}.
   */
  boolean immediateHold(JdbcConnection connection) throws SQLException {
    return hold(connection, false);
  }

  private boolean hold(JdbcConnection connection, boolean deferrable) throws SQLException {
    for (DatabaseSchema.Reference reference : references) {
      if (reference.deferrable() != deferrable) {
        continue;
      }
      String parent = reference.parent();
      Set<Key> keys = keys(reference.child(), reference.columns(), 1);
      if (!deferrable) {
        keys.removeAll(keys(reference.child(), reference.columns(), -1));
      }
      keys.addAll(removedParentKeys(reference));
      for (Key key : keys) {
        int children =
            find(connection, reference, reference.child(), reference.columns(), key, " LIMIT 2")
                .size();
        boolean broken =
            parent == null
                ? children > 1
                : children > 0
                    && find(
                            connection,
                            reference,
                            parent,
                            reference.parentColumns(),
                            key,
                            " FOR KEY SHARE")
                        .isEmpty();
        if (broken) {
          return false;
        }
      }
    }
    return true;
  }

  /** The texts of the rows with a key, in the table at either end of a reference. */
  private List<String> find(
      JdbcConnection connection,
      DatabaseSchema.Reference reference,
      String table,
      List<String> columns,
      Key key,
      String suffix)
      throws SQLException {
    String from = layout.partitioned().contains(table) ? table : "ONLY " + table;
    StringJoiner where = new StringJoiner(" AND ", " WHERE ", suffix);
    for (int i = 0; i < columns.size(); i++) {
      String conversion = reference.conversions().get(i);
      where.add(
          Dialect.quoted(columns.get(i)) + conversion + " = " + key.markers.get(i) + conversion);
    }
    SqlResult result =
        connection.execute(
            "SELECT ROW(t.*)::text FROM " + from + " t" + where,
            key.values.stream().map(value -> new SqlParameter(value, Types.OTHER)).toList(),
            0,
            SqlStatement.Keys.NONE);
    return result.rowsOrNull().rows().stream()
        .map(row -> (String) row[0])
        .collect(Collectors.toCollection(ArrayList::new));
  }
}
