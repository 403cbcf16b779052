package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.ResultHash;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.h2.engine.SessionLocal;
import org.h2.result.Row;
import org.h2.schema.Sequence;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A transaction's part of {@link H2Control}. Written rows are read from H2's undo log. */
@NullMarked
final class H2TransactionControl extends RowWriter implements TransactionControl {
  /** Part of the SQL rules, because it decides which transactions conflict. */
  private static final int ROW_LOCKS_MAX = 100_000;

  private final H2Control control;
  private final SessionLocal session;
  private final H2Values values;
  private long recordingFrom;
  private long recordedRows;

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
    return AllocationMeter.metered(() -> {
      recorded().forEachVersion(collector::add);
      recordedRows = Math.max(collector.oldRows, collector.newRows);
      return new Recording(collector.checksum, collector.bytesLeft < 0 ? null : collector.changes);
    });
  }

  @Override
  public Set<RowLock> locks(@Nullable RowChanges changes) throws SQLException {
    H2Locks locks = new H2Locks(session);
    return AllocationMeter.metered(() -> {
      recorded().forEachVersion(locks::add);
      return locks.found();
    });
  }

  @Override
  public Set<RowLock> escalatedLocks(@Nullable RowChanges changes) throws SQLException {
    if (recordedRows <= ROW_LOCKS_MAX) {
      return locks(changes);
    }
    H2Locks locks = new H2Locks(session);
    recorded().forEachVersion(locks::addTable);
    if (locks.hasOrphans()) {
      recorded().forEachVersion(locks::excuseOrphan);
    }
    return locks.found();
  }

  private H2UndoLog recorded() {
    return new H2UndoLog(session, control.layout().byMap(), recordingFrom);
  }

  private static final class Collector {
    private final RowChanges changes = new RowChanges();
    private long bytesLeft;
    private long checksum;
    private long oldRows;
    private long newRows;

    Collector(int bytesMax) {
      bytesLeft = bytesMax;
    }

    void add(TableInfo table, Row row, int sign) {
      if (sign < 0) {
        oldRows++;
      } else {
        newRows++;
      }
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
