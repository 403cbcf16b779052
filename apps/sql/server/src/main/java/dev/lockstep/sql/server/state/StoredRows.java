package dev.lockstep.sql.server.state;

import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoreQuota;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.sql.server.engine.EngineTransaction.RowConsumer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables in the replica's store, from which checkpoints are made. This object lists
 * the tables, and is part of the replicated state. Service thread only.
 *
 * <pre>
 * key     {@link StoredTable#keyOf}, and in a table without a key an i32 that numbers equal rows
 * value   i32 layout, the encoded row
 * </pre>
 *
 * A value goes on in keys with an i16 appended, from 1, as long as its pieces are full.
 */
@NullMarked
public final class StoredRows {
  /** What a row counts for in the quota beside its key and its encoded values. */
  public static final int ROW_OVERHEAD_BYTES = 128 + Integer.BYTES;

  private static final int PIECE_BYTES = 1 << 20;
  private static final int KEYS_AT_ONCE = 1000;

  private static final class Entry {
    private final TableSums sums;
    private StoredTable table;
    private long rows;

    /** In the store. */
    private long bytes;

    /** For each column, the bytes of its value in all rows that are older than it. */
    private long[] implied;

    Entry(StoredTable table) {
      this.table = table;
      sums = new TableSums(table);
      implied = new long[table.columns().size()];
    }

    long impliedBytes() {
      return Arrays.stream(implied).sum();
    }
  }

  private final SortedMap<Long, Entry> byId = new TreeMap<>();
  private @Nullable Map<String, StoredTable> byName;
  private long lastId;
  private final AtomicLong impliedBytes = new AtomicLong();

  /** By their qualified names. */
  public Map<String, StoredTable> tables() {
    if (byName == null) {
      byName =
          byId.values().stream()
              .collect(Collectors.toUnmodifiableMap(each -> each.table.name(), each -> each.table));
    }
    return byName;
  }

  /** The highest that a table has had. */
  public long lastId() {
    return lastId;
  }

  /** What a table counts for in the quota; 0 if there is none with this id. */
  public long bytesOf(long id) {
    Entry entry = byId.get(id);
    return entry == null ? 0 : entry.bytes + entry.impliedBytes();
  }

  /** The same for the number of its rows. */
  public long rowsOf(long id) {
    Entry entry = byId.get(id);
    return entry == null ? 0 : entry.rows;
  }

  /**
   * What all count for. A rebuild writes the default of an added column into each row. Any thread.
   */
  public long bytes(SortedStore store) {
    return StoreQuota.used(store) + impliedBytes.get();
  }

  public List<Long> sumsOf(StoredTable table) {
    return entry(table.id()).sums.of(table);
  }

  private Entry entry(long id) {
    return Objects.requireNonNull(byId.get(id));
  }

  /** Adds a table, or replaces the one with its id and keeps those rows. */
  public void put(StoredTable table) {
    Entry entry = byId.computeIfAbsent(table.id(), _ -> new Entry(table));
    long before = entry.impliedBytes();
    long[] known = entry.implied;
    entry.implied = new long[table.columns().size()];
    for (int i = 0; i < entry.implied.length; i++) {
      StoredTable.Column column = table.columns().get(i);
      if (column.isPresent()) {
        entry.implied[i] = i < known.length ? known[i] : entry.rows * column.missingBytes();
      }
    }
    impliedBytes.addAndGet(entry.impliedBytes() - before);
    entry.table = table;
    entry.sums.follow(table);
    lastId = Math.max(lastId, table.id());
    byName = null;
  }

  /** Removes a table with its rows. */
  public void drop(SortedStore store, long id) {
    impliedBytes.addAndGet(-entry(id).impliedBytes());
    byId.remove(id);
    byName = null;
    List<byte[]> keys = new ArrayList<>();
    for (byte[] from = start(id); ; from = keys.getLast()) {
      keys.clear();
      store.scan(from, start(id + 1), (key, _) -> keys.add(key) && keys.size() < KEYS_AT_ONCE);
      keys.forEach(store::delete);
      if (keys.size() < KEYS_AT_ONCE) {
        return;
      }
    }
  }

  private static byte[] start(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  /**
   * Adds copies of an encoded row, or removes them if negative. In a table with a primary key, it
   * replaces or removes whatever row has that key.
   */
  public void add(SortedStore store, long id, byte[] row, int copies) throws RefusedException {
    Entry entry = entry(id);
    StoredTable table = entry.table;
    @Nullable Object[] values = table.decode(table.layout(), row);
    byte[] key = table.keyOf(values);
    long before = StoreQuota.used(store);
    if (table.key().isEmpty()) {
      int had = copiesOf(store, key);
      int has = Math.max(0, had + copies);
      IntStream.range(has, had).forEach(copy -> delete(store, numbered(key, copy), 0));
      IntStream.range(had, has).forEach(copy -> write(store, numbered(key, copy), table, row));
      entry.sums.add(table, key, values, has - had);
      entry.rows += has - had;
    } else {
      byte[] old = read(store, key);
      if (old != null) {
        entry.sums.add(table, key, decode(table, old), -1);
        onRemoved(entry, new ByteReader(old).i32());
      }
      int pieces = 0;
      if (copies > 0) {
        pieces = write(store, key, table, row);
        entry.sums.add(table, key, values, 1);
        entry.rows++;
      }
      if (old != null && old.length / PIECE_BYTES >= pieces) {
        delete(store, key, pieces);
      }
    }
    entry.bytes += StoreQuota.used(store) - before;
  }

  private void onRemoved(Entry entry, int layout) {
    entry.rows--;
    for (int i = entry.implied.length - 1;
        i >= 0 && entry.table.columns().get(i).since() > layout;
        i--) {
      long bytes = entry.table.columns().get(i).missingBytes();
      entry.implied[i] -= bytes;
      impliedBytes.addAndGet(-bytes);
    }
  }

  private static byte[] numbered(byte[] key, int copy) {
    return ByteBuffer.allocate(key.length + Integer.BYTES).put(key).putInt(copy).array();
  }

  private static int copiesOf(SortedStore store, byte[] key) {
    int[] copies = {0};
    if (store.length(numbered(key, 0)) >= 0) {
      store.scanBackward(
          key,
          numbered(key, Integer.MAX_VALUE),
          (last, _) -> {
            copies[0] = ByteBuffer.wrap(last).getInt(key.length) + 1;
            return false;
          });
    }
    return copies[0];
  }

  private static byte[] piece(byte[] key, int number) {
    return number == 0
        ? key
        : ByteBuffer.allocate(key.length + Short.BYTES).put(key).putShort((short) number).array();
  }

  /** Returns the number of pieces. */
  private static int write(SortedStore store, byte[] key, StoredTable table, byte[] row) {
    byte[] value =
        ByteBuffer.allocate(Integer.BYTES + row.length).putInt(table.layout()).put(row).array();
    int pieces = value.length / PIECE_BYTES + 1;
    for (int i = 0; i < pieces; i++) {
      int from = i * PIECE_BYTES;
      store.put(
          piece(key, i),
          Arrays.copyOfRange(value, from, Math.min(value.length, from + PIECE_BYTES)));
    }
    return pieces;
  }

  private static void delete(SortedStore store, byte[] key, int firstPiece) {
    boolean isFull = true;
    for (int i = firstPiece; isFull; i++) {
      isFull = store.length(piece(key, i)) == PIECE_BYTES;
      store.delete(piece(key, i));
    }
  }

  private static byte @Nullable [] read(SortedStore store, byte[] key) {
    byte[] next = store.get(key);
    if (next == null || next.length < PIECE_BYTES) {
      return next;
    }
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    for (int i = 1; next != null; i++) {
      whole.writeBytes(next);
      next = next.length == PIECE_BYTES ? store.get(piece(key, i)) : null;
    }
    return whole.toByteArray();
  }

  private static @Nullable Object[] decode(StoredTable table, byte[] value)
      throws RefusedException {
    return table.decode(
        new ByteReader(value).i32(), Arrays.copyOfRange(value, Integer.BYTES, value.length));
  }

  /**
   * Hands over the rows of a table. They may be forged, and one under a wrong key would stay in the
   * engine when a later commit has replaced it here. So each key is checked.
   */
  public static void forEach(SortedStore store, StoredTable table, RowConsumer consumer)
      throws SQLException {
    TableScan scan = new TableScan(store, table, consumer);
    store.scan(start(table.id()), start(table.id() + 1), scan);
    if (scan.failure != null) {
      throw scan.failure;
    }
  }

  private static final class TableScan implements SortedStore.Visitor {
    private final SortedStore store;
    private final StoredTable table;
    private final RowConsumer consumer;
    private byte[] lastKey = {};
    private int copy;
    private final Deque<byte[]> laterPieces = new ArrayDeque<>();
    private @Nullable SQLException failure;

    TableScan(SortedStore store, StoredTable table, RowConsumer consumer) {
      this.store = store;
      this.table = table;
      this.consumer = consumer;
    }

    @Override
    public boolean visit(byte[] key, byte[] first) {
      try {
        if (!laterPieces.isEmpty()) {
          if (!Arrays.equals(key, laterPieces.remove())) {
            throw new RefusedException(Status.MALFORMED, "It lacks a piece.");
          }
          return true;
        }
        byte[] value =
            first.length < PIECE_BYTES ? first : Objects.requireNonNull(read(store, key));
        for (int i = 1; i <= value.length / PIECE_BYTES; i++) {
          laterPieces.add(piece(key, i));
        }
        @Nullable Object[] row = decode(table, value);
        byte[] due = table.keyOf(row);
        copy = Arrays.equals(due, lastKey) ? copy + 1 : 0;
        lastKey = due;
        if (!Arrays.equals(key, table.key().isEmpty() ? numbered(due, copy) : due)) {
          throw new RefusedException(Status.MALFORMED, "It has another key.");
        }
        consumer.accept(row);
      } catch (RefusedException e) {
        failure =
            new SQLException(
                "a row of " + table.name() + " is damaged: " + e.getMessage(), "22000", e);
      } catch (SQLException e) {
        failure = e;
      }
      return failure == null;
    }
  }

  void encode(ByteWriter out) {
    out.i64(lastId).i32(byId.size());
    for (Entry each : byId.values()) {
      each.table.write(out);
      each.sums.write(out.i64(each.rows).i64(each.bytes));
      Arrays.stream(each.implied).forEach(out::i64);
    }
  }

  void decode(ByteReader in) throws RefusedException {
    lastId = in.i64();
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      Entry entry = new Entry(StoredTable.read(in));
      entry.rows = in.i64();
      entry.bytes = in.i64();
      entry.sums.read(in);
      for (int column = 0; column < entry.implied.length; column++) {
        entry.implied[column] = in.i64();
      }
      impliedBytes.addAndGet(entry.impliedBytes());
      byId.put(entry.table.id(), entry);
    }
  }
}
