package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.RowSink;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.engine.TableReader;
import dev.lockstep.sql.server.engine.TableShape;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.StoredRows;
import dev.lockstep.sql.server.state.StoredTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Follows a script in the engine, and writes what it does to tables and rows into a {@link
 * ScriptJournal}. All replicas write the same, because rows from the engine are sorted first. Its
 * methods throw {@link UncheckedIOException} if a file fails.
 */
@NullMarked
public final class ScriptRows {
  private final Database database;
  private final Storage storage;
  private final ScriptJournal journal;
  private final StoredRows stored;
  private Map<String, StoredTable> tables;
  private long lastId;

  /** By the id of a table, what the script adds to the store. */
  private final Map<Long, Long> growth = new HashMap<>();

  /** The same for the number of its rows. */
  private final Map<Long, Long> addedRows = new HashMap<>();

  /** Gives rows in any order. */
  public interface Source<T> {
    T writeTo(RowSink sink) throws SQLException, RefusedSql;
  }

  public ScriptRows(Database database, Storage storage, ScriptJournal journal) {
    this.database = database;
    this.storage = storage;
    this.journal = journal;
    stored = database.state().rows;
    tables = stored.tables();
    lastId = stored.lastId();
  }

  /** In bytes of the quota. */
  public long growth() {
    return growth.values().stream().mapToLong(Long::longValue).sum();
  }

  private StoredTable table(String name) {
    return Objects.requireNonNull(tables.get(name), name);
  }

  /** Notes the rows of an effect. */
  public void add(RowChanges changes) {
    changes.forEach((table, row, copies) -> add(table(table).id(), row, copies));
  }

  private void add(long table, byte[] row, int copies) {
    growth.merge(table, copies * ((long) row.length + StoredRows.ROW_OVERHEAD_BYTES), Long::sum);
    addedRows.merge(table, (long) copies, Long::sum);
    unchecked(() -> journal.add(table, row, copies));
  }

  private long rowsOf(StoredTable table) {
    return stored.rowsOf(table.id()) + addedRows.getOrDefault(table.id(), 0L);
  }

  /** Notes the rows that the engine reports, and returns what their source does. */
  public <T> T addAll(Source<T> source) throws SQLException, RefusedSql {
    try (NetRows net = new NetRows(storage.folder())) {
      T result =
          source.writeTo(
              (table, row, copies) -> unchecked(() -> net.add(table(table), row, copies)));
      net.drain(this::add);
      return result;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Notes what a definition has done to the tables, given their shapes before it.
   *
   * @param empties whether it may have removed rows
   * @return the new shapes
   */
  public List<TableShape> onDefined(List<TableShape> before, boolean empties)
      throws SQLException, RefusedSql {
    List<TableShape> now = database.engine().control().shapes();
    Map<Long, TableShape> earlier =
        before.stream().collect(Collectors.toMap(TableShape::oid, shape -> shape));
    Map<String, StoredTable> next = new HashMap<>();
    Map<String, StoredTable> gone = new TreeMap<>(tables);
    List<TableInfo> fresh = new ArrayList<>();
    Map<String, Long> dueRows = new TreeMap<>();
    for (TableShape shape : now) {
      TableShape old = earlier.get(shape.oid());
      String name = shape.table().qualified();
      StoredTable was =
          old != null && shape.continues(old) ? gone.remove(old.table().qualified()) : null;
      StoredTable table;
      if (old == null || was == null) {
        table = StoredTable.of(++lastId, name, shape.numbers().size(), shape.key());
        fresh.add(shape.table());
        if (old != null && !empties) {
          dueRows.put(name, rowsOf(table(old.table().qualified())));
        }
      } else {
        table = altered(was, old, shape);
      }
      next.put(name, table);
      if (!table.equals(was)) {
        unchecked(() -> journal.put(table));
      }
    }
    for (StoredTable each : gone.values()) {
      growth.put(each.id(), -stored.bytesOf(each.id()));
      unchecked(() -> journal.drop(each));
    }
    tables = next;
    for (TableInfo table : fresh) {
      addAll(sink ->
          read(
              table,
              reader -> {
                reader.forEach(row -> sink.count(table.qualified(), ResultHash.encoded(row), 1));
                return true;
              }));
    }
    // A file that was cut off at the end of a page shows no other sign.
    for (Map.Entry<String, Long> due : dueRows.entrySet()) {
      if (rowsOf(table(due.getKey())) != due.getValue()) {
        throw new SQLException(
            "table " + due.getKey() + " has other rows than were committed", Engine.DAMAGED);
      }
    }
    return now;
  }

  /** A column that is added without a rewrite has one value in all rows. */
  private StoredTable altered(StoredTable was, TableShape old, TableShape shape)
      throws SQLException {
    Set<Integer> numbers = Set.copyOf(shape.numbers());
    int kept = (int) old.numbers().stream().filter(numbers::contains).count();
    Object[] any =
        kept == numbers.size() ? null : read(shape.table(), TableReader::first).orElse(null);
    List<@Nullable String> added = new ArrayList<>();
    for (int i = kept; i < numbers.size(); i++) {
      added.add(any == null ? null : (String) any[i]);
    }
    StoredTable table =
        was.altered(
            shape.table().qualified(),
            place -> numbers.contains(old.numbers().get(place)),
            added,
            shape.key());
    for (StoredTable.Column each :
        table.columns().subList(was.columns().size(), table.columns().size())) {
      growth.merge(table.id(), rowsOf(table) * each.missingBytes(), Long::sum);
    }
    return table;
  }

  private interface Reading<T> {
    T from(TableReader reader) throws SQLException;
  }

  private <T> T read(TableInfo table, Reading<T> reading) throws SQLException {
    EngineTransaction transaction = database.begin("", Engine.Patience.LONG);
    try {
      return reading.from(transaction.control().reader(table));
    } finally {
      transaction.rollback();
    }
  }

  private interface Writing {
    void run() throws IOException;
  }

  private static void unchecked(Writing writing) {
    try {
      writing.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
