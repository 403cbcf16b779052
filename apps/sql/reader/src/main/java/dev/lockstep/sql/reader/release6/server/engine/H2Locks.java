package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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
    removedParents.forEach((reference, removed) -> {
      String name = nameOf(reference);
      removed.byKey.keySet().forEach(key -> locks.add(new RowLock(name, key, RowLock.Mode.UPDATE)));
    });
    for (Map.Entry<ConstraintReferential, Difference> each : addedChildren.entrySet()) {
      String name = nameOf(each.getKey());
      for (Value[] added : each.getValue().byKey.values()) {
        long key = parentKey(each.getKey(), added).orElseThrow(H2Locks::noParent);
        locks.add(new RowLock(name, key, RowLock.Mode.REFERENCE));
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
    Table table = tableOf(info);
    if (sign < 0) {
      Column[] key =
          info.primaryKey().isEmpty()
              ? table.getColumns()
              : info.primaryKey().stream().map(table::getColumn).toArray(Column[]::new);
      String name = names.computeIfAbsent(table, any -> info.qualified());
      locks.add(new RowLock(name, keyOf(values(row, key)), RowLock.Mode.NO_KEY_UPDATE));
    }
    for (ConstraintReferential reference : checkedReferences(table)) {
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

  /**
   * In place of {@link #add}: locks the row's table and its foreign keys whole. Only the keys of
   * rows without a parent are kept, so that {@link #found} fails for them.
   */
  void addTable(TableInfo info, Row row, int sign) {
    Table table = tableOf(info);
    if (sign < 0) {
      locks.add(new RowLock(info.qualified(), RowLock.WHOLE, RowLock.Mode.NO_KEY_UPDATE));
    }
    for (ConstraintReferential reference : checkedReferences(table)) {
      if (sign < 0 && reference.getRefTable() == table) {
        locks.add(new RowLock(nameOf(reference), RowLock.WHOLE, RowLock.Mode.UPDATE));
      }
      if (sign > 0 && reference.getTable() == table) {
        locks.add(new RowLock(nameOf(reference), RowLock.WHOLE, RowLock.Mode.REFERENCE));
        Value[] key = values(row, columns(reference.getColumns()));
        if (!hasNull(key) && parentKey(reference, key).isEmpty()) {
          addedChildren.computeIfAbsent(reference, any -> new Difference()).add(key, true);
        }
      }
    }
  }

  /** Whether {@link #addTable} has met a row without a parent. */
  boolean hasOrphans() {
    return !addedChildren.isEmpty();
  }

  /** A second pass after {@link #addTable}: a key that an old version had needs no parent. */
  void excuseOrphan(TableInfo info, Row row, int sign) {
    addedChildren.forEach((reference, orphans) -> {
      if (sign < 0 && reference.getTable() == tableOf(info)) {
        orphans.byKey.remove(keyOf(values(row, columns(reference.getColumns()))));
      }
    });
  }

  private Table tableOf(TableInfo info) {
    return session.getDatabase().getSchema(info.schema()).getTableOrView(session, info.name());
  }

  private static List<ConstraintReferential> checkedReferences(Table table) {
    List<ConstraintReferential> references = new ArrayList<>();
    for (Constraint constraint : table.getConstraints()) {
      if (constraint instanceof ConstraintReferential reference
          && reference.getTable().getCheckForeignKeyConstraints()
          && reference.getRefTable().getCheckForeignKeyConstraints()) {
        references.add(reference);
      }
    }
    return references;
  }

  private static boolean hasNull(Value[] values) {
    return Arrays.asList(values).contains(ValueNull.INSTANCE);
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
      } else if (!excluded.contains(key) && !hasNull(values)) {
        byKey.put(key, values);
      }
    }
  }

  /** Read from the parent, because equal values may be written differently, as 1 and 1.0 are. */
  private OptionalLong parentKey(ConstraintReferential reference, Value[] values) {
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
          .allMatch(each ->
              session.areEqual(
                  parent.getValue(each.getColumnId()), wanted.getValue(each.getColumnId())))) {
        return OptionalLong.of(keyOf(values(parent, columns)));
      }
    }
    return OptionalLong.empty();
  }

  /** While one session cascades through a foreign key, H2 skips its check in all sessions. */
  private static SQLException noParent() {
    return new SQLException("a new row has no parent", "40001", ErrorCode.CONCURRENT_UPDATE_1);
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
