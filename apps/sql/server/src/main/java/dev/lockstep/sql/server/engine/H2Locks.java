package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.h2.api.ErrorCode;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.util.HasSQL;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the locks that go with written rows on H2. H2 checks foreign keys only against the
 * snapshot, so a new child and the removal of its parent's key are made to conflict here.
 */
@NullMarked
final class H2Locks {
  private final SessionLocal session;
  private final Set<RowLock> locks = new HashSet<>();

  H2Locks(SessionLocal session) {
    this.session = session;
  }

  Set<RowLock> found() {
    return locks;
  }

  /** The key of a row from the values of its key's columns. */
  static long keyOf(Value... values) {
    return RowLock.keyOf(
        Arrays.stream(values).map(Value::getString).collect(Collectors.joining("\0")));
  }

  /** Adds the locks for the old and the new versions of the rows that were written to a table. */
  void add(TableInfo info, List<Row> before, List<Row> after) throws SQLException {
    Table table =
        session.getDatabase().getSchema(info.schema()).getTableOrView(session, info.name());
    Column[] key =
        info.primaryKey().isEmpty()
            ? table.getColumns()
            : info.primaryKey().stream().map(table::getColumn).toArray(Column[]::new);
    before.forEach(
        row ->
            locks.add(
                new RowLock(
                    info.qualified(), keyOf(values(row, key)), RowLock.Mode.NO_KEY_UPDATE)));
    for (Constraint constraint : table.getConstraints()) {
      if (constraint instanceof ConstraintReferential reference
          && reference.getTable().getCheckForeignKeyConstraints()
          && reference.getRefTable().getCheckForeignKeyConstraints()) {
        add(table, reference, before, after);
      }
    }
  }

  private void add(Table table, ConstraintReferential reference, List<Row> before, List<Row> after)
      throws SQLException {
    String name =
        reference.getSQL(HasSQL.DEFAULT_SQL_FLAGS) + " of " + H2Catalog.name(reference.getTable());
    if (reference.getRefTable() == table) {
      for (long removed : onlyIn(before, after, columns(reference.getRefColumns())).keySet()) {
        locks.add(new RowLock(name, removed, RowLock.Mode.UPDATE));
      }
    }
    if (reference.getTable() == table) {
      for (Value[] added : onlyIn(after, before, columns(reference.getColumns())).values()) {
        locks.add(new RowLock(name, parentKey(reference, added), RowLock.Mode.REFERENCE));
      }
    }
  }

  /** The values without null that some rows have in the columns, and others do not. */
  private static Map<Long, Value[]> onlyIn(List<Row> rows, List<Row> others, Column[] columns) {
    Map<Long, Value[]> found = new HashMap<>();
    for (Row row : rows) {
      Value[] values = values(row, columns);
      if (!Arrays.asList(values).contains(ValueNull.INSTANCE)) {
        found.put(keyOf(values), values);
      }
    }
    others.forEach(row -> found.remove(keyOf(values(row, columns))));
    return found;
  }

  /** Read from the parent, because equal values may be written differently, as 1 and 1.0 are. */
  private long parentKey(ConstraintReferential reference, Value[] values) throws SQLException {
    Column[] columns = columns(reference.getRefColumns());
    Row wanted = reference.getRefTable().getTemplateRow();
    for (int i = 0; i < columns.length; i++) {
      wanted.setValue(columns[i].getColumnId(), columns[i].convert(session, values[i]));
    }
    Cursor cursor =
        reference.getReferencedConstraint().getIndex().find(session, wanted, wanted, false);
    while (cursor.next()) {
      Row parent = cursor.get();
      if (Arrays.stream(columns)
          .allMatch(
              each ->
                  session.areEqual(
                      parent.getValue(each.getColumnId()), wanted.getValue(each.getColumnId())))) {
        return keyOf(values(parent, columns));
      }
    }
    // While one session cascades through a foreign key, H2 skips its check in all sessions.
    throw new SQLException("a new row has no parent", "40001", ErrorCode.CONCURRENT_UPDATE_1);
  }

  private static Column[] columns(IndexColumn[] indexed) {
    return Arrays.stream(indexed).map(each -> each.column).toArray(Column[]::new);
  }

  private static Value[] values(Row row, Column[] columns) {
    return Arrays.stream(columns)
        .map(each -> row.getValue(each.getColumnId()))
        .toArray(Value[]::new);
  }
}
