package dev.lockstep.sql.server.engine;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.Rows;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The net effect of a step on rows and sequences. Its encoding does not depend on the order in
 * which the rows were written. One thread at a time.
 */
@NullMarked
public final class RowChanges {
  static final int NAME_BYTES_MAX = 4096;

  /** What a row takes in the encoding beside its values. */
  static final int ROW_OVERHEAD_BYTES = 8;

  private static final int BATCH_BYTES = 1 << 17;

  /**
   * By table and encoded row: how many copies were added, or removed if negative. A row with the
   * count 0 was written without being changed, and still conflicts with other writers.
   */
  private final Map<String, SortedMap<ByteBuffer, Integer>> counts = new TreeMap<>();

  private final Map<String, SequenceState> sequences = new TreeMap<>();

  private final Map<String, SequenceState> sequencesBefore = new TreeMap<>();

  /** Notes that copies of an encoded row were added to a table, or removed from it. */
  void count(String table, byte[] row, int copies) {
    count(table, ByteBuffer.wrap(row), copies);
  }

  private void count(String table, ByteBuffer row, int copies) {
    counts.computeIfAbsent(table, name -> new TreeMap<>()).merge(row, copies, Integer::sum);
  }

  /** Adds the rows of a later step. */
  public void addRows(RowChanges later) {
    later.counts.forEach((table, rows) -> rows.forEach((row, copies) -> count(table, row, copies)));
  }

  /** Hands over the rows that were removed, and then those that were added. */
  public void forEach(RowSink sink) {
    for (int sign : new int[] {-1, 1}) {
      counts.forEach((table, rows) ->
          rows.forEach((row, copies) -> {
            if (Integer.signum(copies) == sign) {
              sink.count(table, bytesOf(row), copies);
            }
          }));
    }
  }

  /** The sequences that the step set. May be changed. */
  public Map<String, SequenceState> sequences() {
    return sequences;
  }

  /** Where those stood for the group when the step read them. May be changed. */
  public Map<String, SequenceState> sequencesBefore() {
    return sequencesBefore;
  }

  /** How many different versions of rows it holds. */
  public long size() {
    return counts.values().stream().mapToLong(Map::size).sum();
  }

  /** The qualified names of the tables that were written. */
  public Set<String> tables() {
    return counts.keySet();
  }

  /** Takes some rows. */
  interface BatchReader {
    void read(List<Object[]> rows) throws SQLException;
  }

  /**
   * The rows that were added (1), removed (-1) or rewritten unchanged (0), each copy once. They
   * come a few at a time, because decoded values take many times their bytes.
   */
  void forEachBatch(TableInfo table, int sign, BatchReader reader) throws SQLException {
    List<Object[]> rows = new ArrayList<>();
    long bytes = 0;
    int columns = table.stored().size();
    for (Map.Entry<ByteBuffer, Integer> each : encoded(table).entrySet()) {
      if (Integer.signum(each.getValue()) != sign) {
        continue;
      }
      Object[] row;
      try {
        row = Rows.decode(bytesOf(each.getKey()), columns);
      } catch (RefusedException e) {
        throw new SQLException("a written row does not fit " + table.qualified(), "22000", e);
      }
      for (int left = Math.max(1, Math.abs(each.getValue())); left > 0; left--) {
        rows.add(row);
        bytes += each.getKey().capacity() + ROW_OVERHEAD_BYTES;
        if (bytes >= BATCH_BYTES) {
          reader.read(rows);
          rows = new ArrayList<>();
          bytes = 0;
        }
      }
    }
    if (!rows.isEmpty()) {
      reader.read(rows);
    }
  }

  /** By encoded row of a table, how many copies were added, or removed if negative. */
  SortedMap<ByteBuffer, Integer> encoded(TableInfo table) {
    return counts.getOrDefault(table.qualified(), Collections.emptySortedMap());
  }

  @SuppressWarnings("ByteBufferBackingArray") // all keys wrap whole arrays
  private static byte[] bytesOf(ByteBuffer key) {
    return key.array();
  }

  /** The canonical bytes. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter();

    out.i32(counts.size());
    counts.forEach((table, rows) -> {
      out.text(table).i32(rows.size());
      rows.forEach((row, copies) -> out.bytes(bytesOf(row)).i32(copies));
    });
    SequenceState.write(out, sequences);
    SequenceState.write(out, sequencesBefore);
    return out.toByteArray();
  }

  /** Reads what {@link #encode} wrote. */
  public static RowChanges decode(byte[] bytes) throws RefusedException {
    RowChanges changes = new RowChanges();
    ByteReader in = new ByteReader(bytes);

    for (int tables = in.count(8); tables > 0; tables--) {
      String table = in.string(NAME_BYTES_MAX);
      for (int rows = in.count(ROW_OVERHEAD_BYTES); rows > 0; rows--) {
        changes.count(table, in.bytes(Integer.MAX_VALUE), in.i32());
      }
    }
    changes.sequences.putAll(SequenceState.read(in));
    changes.sequencesBefore.putAll(SequenceState.read(in));
    in.end();
    return changes;
  }
}
