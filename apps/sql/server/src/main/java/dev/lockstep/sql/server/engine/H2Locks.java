package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
  private final Map<Table, String> names = new HashMap<>();
  private final Map<ConstraintReferential, Difference> removedParents = new LinkedHashMap<>();
  private final Map<ConstraintReferential, Difference> addedChildren = new LinkedHashMap<>();

  H2Locks(SessionLocal session) {
    this.session = session;
  }

  Set<RowLock> found() throws SQLException {
    removedParents.forEach(
        (reference, removed) -> {
          String name = nameOf(reference);
          removed
              .byKey
              .keySet()
              .forEach(key -> locks.add(new RowLock(name, key, RowLock.Mode.UPDATE)));
        });
    for (Map.Entry<ConstraintReferential, Difference> each : addedChildren.entrySet()) {
      String name = nameOf(each.getKey());
      for (Value[] added : each.getValue().byKey.values()) {
        locks.add(new RowLock(name, parentKey(each.getKey(), added), RowLock.Mode.REFERENCE));
      }
    }
    return locks;
  }

  /** The key of a row from the values of its key's columns. */
  static long keyOf(Value... values) {
    return RowLock.keyOf(
        Arrays.stream(values).map(Value::getString).collect(Collectors.joining("\0")));
  }

  /** Takes the old (-1) or the new (1) version of a written row. Only its keys are kept. */
  void add(TableInfo info, Row row, int sign) {
    Table table =
        session.getDatabase().getSchema(info.schema()).getTableOrView(session, info.name());
    if (sign < 0) {
      Column[] key =
          info.primaryKey().isEmpty()
              ? table.getColumns()
              : info.primaryKey().stream().map(table::getColumn).toArray(Column[]::new);
      String name = names.computeIfAbsent(table, any -> info.qualified());
      locks.add(new RowLock(name, keyOf(values(row, key)), RowLock.Mode.NO_KEY_UPDATE));
    }
    for (Constraint constraint : table.getConstraints()) {
      if (constraint instanceof ConstraintReferential reference
          && reference.getTable().getCheckForeignKeyConstraints()
          && reference.getRefTable().getCheckForeignKeyConstraints()) {
        if (reference.getRefTable() == table) {
          removedParents
              .computeIfAbsent(reference, any -> new Difference())
              .add(values(row, columns(reference.getRefColumns())), sign < 0);
        }
        if (reference.getTable() == table) {
          addedChildren
              .computeIfAbsent(reference, any -> new Difference())
              .add(values(row, columns(reference.getColumns())), sign > 0);
        }
      }
    }
  }

  private static String nameOf(ConstraintReferential reference) {
    return reference.getSQL(HasSQL.DEFAULT_SQL_FLAGS)
        + " of "
        + H2Catalog.name(reference.getTable());
  }

  /** The values without null that the included rows have, and the excluded ones do not. */
  private static final class Difference {
    private final Map<Long, Value[]> byKey = new HashMap<>();
    private final Set<Long> excluded = new HashSet<>();

    void add(Value[] values, boolean included) {
      long key = keyOf(values);
      if (!included) {
        excluded.add(key);
        byKey.remove(key);
      } else if (!excluded.contains(key) && !Arrays.asList(values).contains(ValueNull.INSTANCE)) {
        byKey.put(key, values);
      }
    }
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
