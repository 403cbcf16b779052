package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the locks that go with recorded rows on PostgreSQL. */
@NullMarked
final class PostgresLocks {
  /** What PostgreSQL puts in quotes as a field of a row. */
  private static final Pattern NEEDS_QUOTES = Pattern.compile("\\A\\z|[\"\\\\(),\\s]");

  /** Types of which equal values have one text. */
  private static final Pattern ONE_SPELLING =
      Pattern.compile("smallint|integer|bigint|text|uuid|character varying.*");

  /** Parents that are looked up with one query. */
  private static final int LOOKUPS_MAX = 20;

  private final PostgresControl.Layout layout;
  private final LockTargets targets;
  private final JdbcConnection connection;
  private final Set<RowLock> locks = new HashSet<>();

  PostgresLocks(PostgresControl.Layout layout, JdbcConnection connection) {
    this.layout = layout;
    this.connection = connection;
    targets = layout.locks();
  }

  /** For unknown rows of these tables. */
  Set<RowLock> ofTables(Set<String> tables) {
    for (String name : tables) {
      locks.add(targets.whole(name, RowLock.Mode.WRITE));
      targets.references(table(name)).forEach(each -> locks.add(onParent(each)));
    }
    return locks;
  }

  private Set<RowLock> ofRows(RowChanges changes, Preparation preparation) throws SQLException {
    for (String name : changes.tables()) {
      TableInfo table = table(name);
      List<Object[]> old = new ArrayList<>(changes.rows(table, -1));
      old.addAll(changes.rows(table, 0));
      addWritten(name, old);
      List<Object[]> added = changes.rows(table, 1);
      for (DatabaseSchema.Reference reference : targets.references(table)) {
        addParents(reference, table, added, old, preparation);
      }
    }
    return locks;
  }

  interface Preparation {
    void run() throws SQLException;
  }

  /**
   * For these rows, with one lock in place of very many on a table. The preparation precedes any
   * query.
   */
  Set<RowLock> ofReportedRows(RowChanges changes, Preparation preparation) throws SQLException {

    Map<RowLock, List<RowLock>> byTable =
        ofRows(changes, preparation).stream()
            .collect(Collectors.groupingBy(lock -> lock.on(RowLock.WHOLE)));
    Set<RowLock> found = new HashSet<>();
    byTable.forEach(
        (whole, each) -> found.addAll(each.size() > RowLock.ROWS_MAX ? List.of(whole) : each));
    return found;
  }

  /** Whether the values of a foreign key have the same text as its parent's primary key. */
  private boolean spellsParentKey(DatabaseSchema.Reference reference, TableInfo child) {
    String parent = Objects.requireNonNull(reference.parent());
    return reference.parentColumns().equals(targets.key(parent))
        && Stream.concat(
                types(child, reference.columns()), types(table(parent), reference.parentColumns()))
            .allMatch(type -> ONE_SPELLING.matcher(type).matches());
  }

  private static Stream<String> types(TableInfo table, List<String> columns) {
    return table.columns().stream()
        .filter(each -> columns.contains(each.name()))
        .map(TableInfo.Column::typeName);
  }

  private void addWritten(String name, List<Object[]> rows) {
    RowLock written = targets.whole(name, RowLock.Mode.WRITE);
    List<String> key = targets.key(name);
    for (Object[] row : rows) {
      locks.add(
          key.isEmpty()
              ? written
              : written.on(RowLock.keyOf(text(RowWriter.project(table(name), row, key)))));
    }
  }

  private TableInfo table(String name) {
    return Objects.requireNonNull(layout.tables().get(name));
  }

  private RowLock onParent(DatabaseSchema.Reference reference) {
    return targets.whole(Objects.requireNonNull(reference.parent()), RowLock.Mode.REFERENCE);
  }

  private void addParents(
      DatabaseSchema.Reference reference,
      TableInfo table,
      List<Object[]> added,
      List<Object[]> old,
      Preparation preparation)
      throws SQLException {
    RowLock lock = onParent(reference);
    if (!RowWriter.isStored(table, reference.columns())
        || targets.key(Objects.requireNonNull(reference.parent())).isEmpty()) {
      locks.addAll(added.isEmpty() ? Set.of() : Set.of(lock));
      return;
    }
    Set<List<Object>> keys = new HashSet<>();
    added.forEach(
        row -> keys.add(Arrays.asList(RowWriter.project(table, row, reference.columns()))));
    old.forEach(
        row -> keys.remove(Arrays.asList(RowWriter.project(table, row, reference.columns()))));
    keys.removeIf(key -> key.contains(null));
    if (keys.size() > RowLock.ROWS_MAX) {
      locks.add(lock);
      return;
    } else if (!keys.isEmpty()) {
      if (spellsParentKey(reference, table)) {
        keys.forEach(key -> locks.add(lock.on(RowLock.keyOf(text(key.toArray())))));
        return;
      }
      preparation.run();
    }
    String lookup =
        "("
            + targets.parentKey(
                reference, PostgresConstraints.markers(table.qualified(), reference.columns()))
            + ")";
    List<List<Object>> all = List.copyOf(keys);
    for (int from = 0; from < all.size(); from += LOOKUPS_MAX) {
      List<List<Object>> some = all.subList(from, Math.min(all.size(), from + LOOKUPS_MAX));
      SqlResult parents =
          connection.execute(
              "VALUES " + String.join(", ", Collections.nCopies(some.size(), lookup)),
              some.stream()
                  .flatMap(List::stream)
                  .map(value -> new SqlParameter(value, Types.OTHER))
                  .toList(),
              0,
              SqlStatement.Keys.NONE);
      for (Object[] row : parents.rowsOrNull().rows()) {
        if (row[0] instanceof String key) {
          locks.add(lock.on(RowLock.keyOf(key)));
        }
      }
    }
  }

  /** What {@link LockTargets#text} gives for these fields. */
  private static String text(Object[] fields) {
    StringJoiner text = new StringJoiner(",", "(", ")");
    for (Object field : fields) {
      String value = Objects.toString(field, "");
      text.add(
          field != null && NEEDS_QUOTES.matcher(value).find()
              ? '"' + value.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
              : value);
    }
    return text.toString();
  }
}
