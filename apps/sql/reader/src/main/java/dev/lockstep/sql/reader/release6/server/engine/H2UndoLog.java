package dev.lockstep.sql.reader.release6.server.engine;

import java.util.HashMap;
import java.util.Map;
import org.h2.engine.SessionLocal;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.tx.Transaction;
import org.h2.result.Row;
import org.h2.value.VersionedValue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a transaction of H2 has written or locked since a savepoint.
 *
 * @param tables by the names of their maps
 */
@NullMarked
record H2UndoLog(SessionLocal session, Map<String, TableInfo> tables, long savepoint) {
  /** The low bits of an operation's id are its position in the log, as a savepoint is. */
  private static final long POSITION_MASK = (1L << 40) - 1;

  /** About what a caller keeps of each row: its lock. */
  private static final int BYTES_PER_ROW = 128;

  /** An entry of the log, with the value that its operation replaced. */
  record Entry(int mapId, Object key, @Nullable VersionedValue<?> replaced) {}

  /** Takes a row as it was at the savepoint, with the sign -1, or as it is, with 1. */
  interface VersionConsumer {
    void accept(TableInfo table, Row row, int sign);
  }

  /** Visits the rows one by one, as even their keys together may exceed the heap. */
  void forEachVersion(VersionConsumer consumer) {
    Transaction transaction = session.getTransaction();
    MVStore store = session.getDatabase().getStore().getMvStore();
    Map<Integer, String> mapNames = new HashMap<>();
    Cursor<Long, ?> newestFirst = H2Internals.undoLog(session).cursor(null, null, true);
    while (newestFirst.hasNext() && isAfterSavepoint(newestFirst.next())) {
      Entry entry = H2Internals.undoEntry(newestFirst.getValue());
      String mapName = mapNames.computeIfAbsent(entry.mapId, store::getMapName);
      TableInfo table = mapName == null ? null : tables.get(mapName);
      if (table == null || !isFirstOfItsRow(entry)) {
        continue;
      }
      AllocationMeter.charge(BYTES_PER_ROW);
      if (entry.replaced != null && entry.replaced.getCurrentValue() instanceof Row before) {
        consumer.accept(table, before, -1);
      }
      if (transaction.openMap(mapName).getImmediate(entry.key) instanceof Row after) {
        consumer.accept(table, after, 1);
      }
    }
  }

  /** An uncommitted value in the log is always this transaction's own. */
  private boolean isFirstOfItsRow(Entry entry) {
    return entry.replaced == null
        || entry.replaced.isCommitted()
        || !isAfterSavepoint(entry.replaced.getOperationId());
  }

  private boolean isAfterSavepoint(long operationId) {
    return (operationId & POSITION_MASK) >= savepoint;
  }
}
