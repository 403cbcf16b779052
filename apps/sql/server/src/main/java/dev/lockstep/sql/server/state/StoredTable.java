package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.Rows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How the replica's store holds the rows of a table. As in PostgreSQL, adding or dropping a column
 * rewrites no row: each names the layout in which it was written.
 *
 * @param id begins the keys of its rows. A table that is emptied or rewritten gets another
 * @param name qualified
 * @param columns all stored ones that it has had under this id
 * @param key the places of its primary key among the present columns; empty if it has none
 */
@NullMarked
public record StoredTable(
    long id, String name, int layout, List<Column> columns, List<Integer> key) {

  private static final int PRESENT = Integer.MAX_VALUE;
  private static final int NAME_BYTES_MAX = 4096;

  /** A longer primary key is replaced by its digest. */
  private static final int KEY_BYTES_MAX = 200;

  /**
   * @param since the first layout that has it
   * @param until the first that lacks it again
   * @param missing its value in older rows
   */
  public record Column(int since, int until, @Nullable String missing) {
    public boolean isPresent() {
      return until == PRESENT;
    }

    /** What its value counts for in an older row. */
    public long missingBytes() {
      return missing == null ? 0 : missing.getBytes(StandardCharsets.UTF_8).length;
    }

    boolean isIn(int layout) {
      return since <= layout && layout < until;
    }
  }

  /** One without rows. */
  public static StoredTable of(long id, String name, int width, List<Integer> key) {
    return new StoredTable(
        id, name, 0, Collections.nCopies(width, new Column(0, PRESENT, null)), key);
  }

  /**
   * The same rows after a definition.
   *
   * @param stays for the place of each present column
   * @param added the values of the columns that follow those
   */
  public StoredTable altered(
      String newName, IntPredicate stays, List<@Nullable String> added, List<Integer> newKey) {
    List<Column> next = new ArrayList<>();
    int place = 0;
    for (Column each : columns) {
      next.add(
          each.isPresent() && !stays.test(place++)
              ? new Column(each.since, layout + 1, null)
              : each);
    }
    added.forEach(value -> next.add(new Column(layout + 1, PRESENT, value)));
    return new StoredTable(id, newName, next.equals(columns) ? layout : layout + 1, next, newKey);
  }

  /** The number of its present columns. */
  public int width() {
    return widthIn(layout);
  }

  private int widthIn(int written) {
    int width = 0;
    for (Column each : columns) {
      width += each.isIn(written) ? 1 : 0;
    }
    return width;
  }

  /** The values of the present columns in a row that was encoded in a layout. */
  public @Nullable Object[] decode(int written, byte[] row) throws RefusedException {
    @Nullable Object[] values = Rows.decode(row, widthIn(written));
    if (written == layout) {
      return values;
    }
    List<@Nullable Object> present = new ArrayList<>();
    int place = 0;
    for (Column each : columns) {
      Object value = each.isIn(written) ? values[place++] : each.missing;
      if (each.isPresent()) {
        present.add(value);
      }
    }
    return present.toArray();
  }

  /** What the store's keys for a row begin with. None is the beginning of another. */
  public byte[] keyOf(@Nullable Object[] row) {
    byte[] values =
        ResultHash.encoded(key.isEmpty() ? row : key.stream().map(at -> row[at]).toArray());
    boolean isDigested = key.isEmpty() || values.length > KEY_BYTES_MAX;
    byte[] rest = isDigested ? ResultHash.digest(values) : values;
    return ByteBuffer.allocate(Long.BYTES + 1 + rest.length)
        .putLong(id)
        .put((byte) (isDigested ? 1 : 0))
        .put(rest)
        .array();
  }

  public void write(ByteWriter out) {
    out.i64(id).text(name).i32(layout).i32(columns.size());
    for (Column each : columns) {
      out.i32(each.since).i32(each.until).flag(each.missing != null);
      if (each.missing != null) {
        out.text(each.missing);
      }
    }
    out.i32(key.size());
    key.forEach(out::i32);
  }

  public static StoredTable read(ByteReader in) throws RefusedException {
    StoredTable table =
        new StoredTable(
            in.i64(), in.string(NAME_BYTES_MAX), in.i32(), new ArrayList<>(), new ArrayList<>());
    for (int i = in.count(2 * Integer.BYTES); i > 0; i--) {
      table.columns.add(
          new Column(in.i32(), in.i32(), in.flag() ? in.string(Integer.MAX_VALUE) : null));
    }
    for (int i = in.count(Integer.BYTES); i > 0; i--) {
      table.key.add(in.i32());
    }
    return table;
  }
}
