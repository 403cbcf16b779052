package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.ResultHash;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.h2.engine.SessionLocal;
import org.h2.mvstore.tx.Transaction;
import org.h2.mvstore.tx.TransactionStore;
import org.h2.result.Row;
import org.h2.schema.Sequence;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A transaction's part of {@link H2Control}. Written rows are read from H2's undo log. */
@NullMarked
final class H2TransactionControl extends RowWriter implements TransactionControl {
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
  public Recording stopRecording(int bytesMax) {
    Transaction transaction = session.getTransaction();
    Map<String, TableInfo> tables = control.layout().byMap();
    Map<String, Map<Object, Object>> before = rowsAtStart();
    Collector collector = new Collector(bytesMax);
    before.forEach(
        (map, rows) -> {
          TableInfo table = Objects.requireNonNull(tables.get(map));
          var current = transaction.openMap(map);
          rows.forEach(
              (key, old) -> {
                collector.add(table, old, -1);
                collector.add(table, current.getImmediate(key), 1);
              });
        });
    return new Recording(collector.checksum, collector.bytesLeft < 0 ? null : collector.changes);
  }

  /** By map and key, what the rows that were written or locked were when the recording began. */
  private Map<String, Map<Object, Object>> rowsAtStart() {
    Map<String, TableInfo> tables = control.layout().byMap();
    // The log is read backwards, so the last entry for a row holds what it was at the start.
    Map<String, Map<Object, Object>> before = new HashMap<>();
    for (Iterator<TransactionStore.Change> log = session.getTransaction().getChanges(recordingFrom);
        log.hasNext(); ) {
      TransactionStore.Change change = log.next();
      if (tables.containsKey(change.mapName)) {
        before
            .computeIfAbsent(change.mapName, name -> new HashMap<>())
            .put(change.key, change.value);
      }
    }
    return before;
  }

  @Override
  public Set<RowLock> locks(@Nullable RowChanges changes) throws SQLException {
    H2Locks locks = new H2Locks(session);
    for (Map.Entry<String, Map<Object, Object>> map : rowsAtStart().entrySet()) {
      var current = session.getTransaction().openMap(map.getKey());
      locks.add(
          Objects.requireNonNull(control.layout().byMap().get(map.getKey())),
          rows(map.getValue().values().stream()),
          rows(map.getValue().keySet().stream().map(current::getImmediate)));
    }
    return locks.found();
  }

  private static List<Row> rows(Stream<?> versions) {
    return versions.filter(Row.class::isInstance).map(Row.class::cast).toList();
  }

  private static final class Collector {
    private final RowChanges changes = new RowChanges();
    private long bytesLeft;
    private long checksum;

    Collector(int bytesMax) {
      bytesLeft = bytesMax;
    }

    void add(TableInfo table, @Nullable Object version, int sign) {
      if (version instanceof Row row) {
        List<Object> stored = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
          if (!table.columns().get(i).computed()) {
            stored.add(H2Values.kept(row.getValue(i)));
          }
        }
        byte[] encoded = ResultHash.encoded(stored.toArray());
        checksum +=
            sign
                * (ByteBuffer.wrap(ResultHash.digest(encoded)).getLong() ^ table.name().hashCode());
        bytesLeft -= encoded.length + RowChanges.ROW_OVERHEAD_BYTES;
        if (bytesLeft >= 0) {
          changes.count(table.qualified(), encoded, sign);
        }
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
