package dev.lockstep.sql.reader.release6.server.engine;

import java.util.List;
import java.util.function.UnaryOperator;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.SingleRowCursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.db.MVIndex;
import org.h2.mvstore.db.MVPrimaryIndex;
import org.h2.mvstore.db.MVTable;
import org.h2.result.Row;
import org.h2.result.RowFactory;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.h2.value.ValueNull;
import org.h2.value.VersionedValue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An index of H2 whose descending scans are right under snapshot isolation. H2 2.5 merges the
 * snapshot with the transaction's own changes as if both were ascending, so {@code MAX} and {@code
 * ORDER BY ... DESC} miss new rows and show deleted ones. Everything else is left to H2's index.
 *
 * <p>Logs of version 1 of the SQL rules hold the uncorrected results, and are replayed without it.
 */
@NullMarked
final class H2CorrectedIndex<K, V> extends MVIndex<K, V> {
  private final MVIndex<K, V> index;

  private H2CorrectedIndex(MVIndex<K, V> index) {
    super(
        index.getTable(),
        index.getId(),
        index.getName(),
        index.getIndexColumns(),
        index.getUniqueColumnCount(),
        index.getIndexType());
    this.index = index;
    setComment(index.getComment());
  }

  /** Wraps the indexes of all tables. No transaction is open. */
  static void install(Database database) {
    replaceAll(
        database,
        each ->
            each instanceof MVIndex<?, ?> own
                    && !(own instanceof MVPrimaryIndex || own instanceof H2CorrectedIndex)
                ? new H2CorrectedIndex<>(own)
                : each);
  }

  /** Puts H2's own indexes back, which a schema change needs. No transaction is open. */
  static void uninstall(Database database) {
    replaceAll(
        database, each -> each instanceof H2CorrectedIndex<?, ?> wrapper ? wrapper.index : each);
  }

  private static void replaceAll(Database database, UnaryOperator<Index> replacement) {
    for (Table table : H2Catalog.relations(database)) {
      if (table instanceof MVTable) {
        table.getIndexes().replaceAll(replacement);
      }
    }
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    Cursor cursor = index.find(session, first, last, reverse);
    if (reverse && !(cursor instanceof SingleRowCursor)) {
      H2Internals.mergeDescending(cursor);
    }
    return cursor;
  }

  @Override
  public Cursor findFirstOrLast(SessionLocal session, boolean first) {
    if (first) {
      return index.findFirstOrLast(session, true);
    }
    Cursor cursor = find(session, null, null, true);
    while (cursor.next()) {
      if (cursor.getSearchRow().getValue(columnIds[0]) != ValueNull.INSTANCE) {
        return new SingleRowCursor(cursor.get());
      }
    }
    return SingleRowCursor.EMPTY;
  }

  @Override
  public void add(SessionLocal session, Row row) {
    index.add(session, row);
  }

  @Override
  public void remove(SessionLocal session, Row row) {
    index.remove(session, row);
  }

  @Override
  public void update(SessionLocal session, Row oldRow, Row newRow) {
    index.update(session, oldRow, newRow);
  }

  @Override
  public Row getRow(SessionLocal session, long key) {
    return index.getRow(session, key);
  }

  @Override
  public Cursor findNext(SessionLocal session, SearchRow higherThan, SearchRow last) {
    return index.findNext(session, higherThan, last);
  }

  @Override
  public boolean canFindNext() {
    return index.canFindNext();
  }

  @Override
  public boolean canGetFirstOrLast() {
    return index.canGetFirstOrLast();
  }

  @Override
  public double getCost(
      SessionLocal session,
      int[] masks,
      TableFilter[] filters,
      int filter,
      SortOrder order,
      AllColumnsForPlan needed,
      boolean isSelect) {
    return index.getCost(session, masks, filters, filter, order, needed, isSelect);
  }

  @Override
  public long getRowCount(SessionLocal session) {
    return index.getRowCount(session);
  }

  @Override
  public long getRowCountApproximation(SessionLocal session) {
    return index.getRowCountApproximation(session);
  }

  @Override
  public int getColumnIndex(Column column) {
    return index.getColumnIndex(column);
  }

  @Override
  public boolean isFirstColumn(Column column) {
    return index.isFirstColumn(column);
  }

  @Override
  public boolean isRowIdIndex() {
    return index.isRowIdIndex();
  }

  @Override
  public RowFactory getRowFactory() {
    return index.getRowFactory();
  }

  @Override
  public MVMap<K, VersionedValue<V>> getMVMap() {
    return index.getMVMap();
  }

  @Override
  public boolean needRebuild() {
    return index.needRebuild();
  }

  @Override
  public void close(SessionLocal session) {
    index.close(session);
  }

  @Override
  public void remove(SessionLocal session) {
    index.remove(session);
  }

  @Override
  public void truncate(SessionLocal session) {
    index.truncate(session);
  }

  @Override
  public void addRowsToBuffer(List<Row> rows, String bufferName) {
    index.addRowsToBuffer(rows, bufferName);
  }

  @Override
  public void addBufferedRows(List<String> bufferNames) {
    index.addBufferedRows(bufferNames);
  }
}
