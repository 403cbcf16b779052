package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checksums of a table's rows, one for each column. They find damage in this replica's engine, and
 * prove nothing to others. Each is a sum of products of a key's hash and a value's, so a column
 * that is added with one value for all rows needs no scan.
 */
@NullMarked
public final class TableSums {
  private long keys;
  private long[] columns = {};

  /** Of no rows. */
  public TableSums(StoredTable table) {
    follow(table);
  }

  /** Takes up the columns that a table has gained. */
  void follow(StoredTable table) {
    int known = columns.length;
    columns = Arrays.copyOf(columns, table.columns().size());
    for (int i = known; i < columns.length; i++) {
      columns[i] = keys * hash(table.columns().get(i).missing());
    }
  }

  private static long hash(@Nullable Object value) {
    return value == null ? 1 : Integer.toUnsignedLong(value.hashCode()) + 2;
  }

  /** Counts copies of a row with the present columns, or takes them back if negative. */
  public void add(StoredTable table, byte[] key, @Nullable Object[] row, int copies) {
    long factor = copies * ((Arrays.hashCode(key) * 0x9E3779B97F4A7C15L) | 1);
    keys += factor;
    int place = 0;
    for (int i = 0; i < columns.length; i++) {
      if (table.columns().get(i).isPresent()) {
        columns[i] += factor * hash(row[place++]);
      }
    }
  }

  /** Those of the present columns. */
  public List<Long> of(StoredTable table) {
    return IntStream.range(0, columns.length)
        .filter(i -> table.columns().get(i).isPresent())
        .mapToObj(i -> columns[i])
        .toList();
  }

  void write(ByteWriter out) {
    out.i64(keys);
    Arrays.stream(columns).forEach(out::i64);
  }

  void read(ByteReader in) throws RefusedException {
    keys = in.i64();
    for (int i = 0; i < columns.length; i++) {
      columns[i] = in.i64();
    }
  }
}
