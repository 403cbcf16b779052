package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.ResultHash;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.h2.engine.SessionLocal;
import org.h2.mvstore.tx.Transaction;
import org.h2.result.Row;
import org.h2.schema.Sequence;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A transaction's part of {@link H2Control}. Written rows are read from H2's undo log. */
@NullMarked
final class H2TransactionControl extends RowWriter implements TransactionControl {
  /** About what is kept of each written row: its key and its lock. */
  private static final int BYTES_PER_ROW = 128;

  private final H2Control control;
  private final SessionLocal session;
  private final H2Values values;
  private long recordingFrom;

  H2TransactionControl(JdbcConnection connection, H2Control control) {
    super(connection);
    this.control = control;
    session = H2Control.sessionOf(connection.jdbc());
    values = new H2Values(connection.jdbc());
  }

  @Override
  public void setContext(long timeMicros, long seed) {
    H2Internals.freeze(session, timeMicros, seed);
  }

  @Override
  public void position(Map<String, SequenceState> sequences) {
    H2Catalog.position(control.layout().sequences(), sequences);
  }

  @Override
  public Map<String, SequenceState> positions(Map<String, SequenceState> sequences) {
    Map<String, SequenceState> now = new TreeMap<>();
    for (Map.Entry<String, Sequence> each : control.layout().sequences().entrySet()) {
      now.put(each.getKey(), H2Catalog.state(each.getValue()));
    }
    return now;
  }

  @Override
  public void startRecording() {
    recordingFrom = session.getTransaction().setSavepoint();
  }

  @Override
  public Recording stopRecording(int bytesMax) throws SQLException {
    Collector collector = new Collector(bytesMax);
    return AllocationMeter.metered(
        () -> {
          forEachVersion(collector::add);
          return new Recording(
              collector.checksum, collector.bytesLeft < 0 ? null : collector.changes);
        });
  }

  @Override
  public Set<RowLock> locks(@Nullable RowChanges changes) throws SQLException {
    H2Locks locks = new H2Locks(session);
    return AllocationMeter.metered(
        () -> {
          forEachVersion(locks::add);
          return locks.found();
        });
  }

  /** Takes a row as it was when the recording began, with the sign -1, or as it is, with 1. */
  private interface VersionConsumer {
    void accept(TableInfo table, Row row, int sign);
  }

  /**
   * Visits the rows that were written or locked one by one, as together they may exceed the heap.
   */
  private void forEachVersion(VersionConsumer consumer) {
    Transaction transaction = session.getTransaction();
    Map<String, TableInfo> tables = control.layout().byMap();
    Map<Map.Entry<String, Object>, Integer> entriesLeft = new HashMap<>();
    transaction
        .getChanges(recordingFrom)
        .forEachRemaining(
            change -> {
              if (tables.containsKey(change.mapName)) {
                AllocationMeter.charge(BYTES_PER_ROW);
                entriesLeft.merge(Map.entry(change.mapName, change.key), 1, Integer::sum);
              }
            });
    // The log is read backwards, so the last entry for a row holds what it was at the start.
    transaction
        .getChanges(recordingFrom)
        .forEachRemaining(
            change -> {
              TableInfo table = tables.get(change.mapName);
              if (table == null
                  || entriesLeft.computeIfPresent(
                          Map.entry(change.mapName, change.key),
                          (row, left) -> left == 1 ? null : left - 1)
                      != null) {
                return;
              }
              AllocationMeter.charge(BYTES_PER_ROW);
              if (change.value instanceof Row before) {
                consumer.accept(table, before, -1);
              }
              if (transaction.openMap(change.mapName).getImmediate(change.key)
                  instanceof Row after) {
                consumer.accept(table, after, 1);
              }
            });
  }

  private static final class Collector {
    private final RowChanges changes = new RowChanges();
    private long bytesLeft;
    private long checksum;

    Collector(int bytesMax) {
      bytesLeft = bytesMax;
    }

    void add(TableInfo table, Row row, int sign) {
      List<Object> stored = new ArrayList<>();
      for (int i = 0; i < table.columns().size(); i++) {
        if (!table.columns().get(i).computed()) {
          stored.add(H2Values.kept(row.getValue(i)));
        }
      }
      byte[] encoded = ResultHash.encoded(stored.toArray());
      checksum +=
          sign * (ByteBuffer.wrap(ResultHash.digest(encoded)).getLong() ^ table.name().hashCode());
      bytesLeft -= encoded.length + RowChanges.ROW_OVERHEAD_BYTES;
      if (bytesLeft >= 0) {
        changes.count(table.qualified(), encoded, sign);
      }
    }
  }

  /** H2 can switch foreign keys off only for all sessions. */
  @Override
  public boolean needsExclusiveAccess(RowChanges changes) {
    return changes.tables().stream().anyMatch(control.layout().related()::contains);
  }

  /** The statement has checked foreign keys against the snapshot; {@link #locks} does the rest. */
  @Override
  public boolean conflicts(RowChanges changes, TransactionControl latest) {
    return false;
  }

  @Override
  public void apply(RowChanges changes) throws SQLException {
    startRecording();
    if (!needsExclusiveAccess(changes)) {
      write(changes, control.layout().tables());
      return;
    }
    session.getDatabase().setReferentialIntegrity(false);
    try {
      write(changes, control.layout().tables());
    } finally {
      session.getDatabase().setReferentialIntegrity(true);
    }
  }

  /** H2 has no deferrable constraints. */
  @Override
  public boolean satisfiesDeferred(RowChanges changes) {
    return true;
  }

  @Override
  Object[] values(TableInfo table, Object[] row) throws SQLException {
    return values.restored(table, row);
  }

  @Override
  void bind(PreparedStatement statement, int index, @Nullable Object value) throws SQLException {
    statement.setObject(index, value);
  }

  @Override
  String rowId(TableInfo table) {
    return "_ROWID_";
  }

  @Override
  @Nullable Object read(ResultSet row, int column) {
    return H2Values.kept(row, column);
  }
}
