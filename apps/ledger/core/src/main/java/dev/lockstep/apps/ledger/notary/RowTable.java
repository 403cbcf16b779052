package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.Snapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * An insert-only hash table of rows of longs, whose first ones are the key. Rows keep their place,
 * so a snapshot is just their number. Each table draws its own hash function, because clients
 * choose the keys; nothing that it returns depends on that. Not thread-safe.
 */
@NullMarked
final class RowTable {
  private static final int CHUNK_ROWS = 4096;

  private final int keyLongs;
  private final int rowLongs;

  /** Each row is followed by the number of the next one in its bucket, plus 1. */
  private final List<long[]> chunks = new ArrayList<>();

  private final long[] multipliers;
  private int[] buckets = new int[1024];
  private int size;

  RowTable(int keyLongs, int rowLongs) {
    this.keyLongs = keyLongs;
    this.rowLongs = rowLongs;
    multipliers = new SecureRandom().longs(2L * keyLongs + 1).toArray();
  }

  int size() {
    return size;
  }

  /** Multiply-shift over the 32-bit halves of the key, which is a universal family. */
  private int bucket(long[] longs, int from) {
    long sum = multipliers[2 * keyLongs];
    for (int i = 0; i < keyLongs; i++) {
      long value = longs[from + i];
      sum +=
          multipliers[2 * i] * (value >>> Integer.SIZE)
              + multipliers[2 * i + 1] * (value & 0xffffffffL);
    }
    return (int) (sum >>> (Long.SIZE - Integer.numberOfTrailingZeros(buckets.length)));
  }

  private int start(int row) {
    return row % CHUNK_ROWS * (rowLongs + 1);
  }

  long get(int row, int column) {
    return chunks.get(row / CHUNK_ROWS)[start(row) + column];
  }

  /** The number of the row that starts with this key, or -1. */
  int find(long... key) {
    int row = buckets[bucket(key, 0)] - 1;
    while (row >= 0
        && !Arrays.equals(
            chunks.get(row / CHUNK_ROWS), start(row), start(row) + keyLongs, key, 0, keyLongs)) {
      row = (int) get(row, rowLongs) - 1;
    }
    return row;
  }

  /** Adds a row with a new key, and returns its number. */
  int add(long... row) {
    if (size % CHUNK_ROWS == 0) {
      chunks.add(new long[CHUNK_ROWS * (rowLongs + 1)]);
    }
    if (size == buckets.length) {
      buckets = new int[2 * size];
      IntStream.range(0, size).forEach(this::link);
    }
    System.arraycopy(row, 0, chunks.get(size / CHUNK_ROWS), start(size), rowLongs);
    link(size);
    return size++;
  }

  private void link(int row) {
    long[] chunk = chunks.get(row / CHUNK_ROWS);
    int bucket = bucket(chunk, start(row));
    chunk[start(row) + rowLongs] = buckets[bucket];
    buckets[bucket] = row + 1;
  }

  /** The rows so far; another thread may write them while more are added. */
  Snapshot snapshot() {
    List<long[]> frozen = List.copyOf(chunks);
    int rows = size;
    return out -> {
      new DataOutputStream(out).writeInt(rows);
      ByteBuffer bytes = ByteBuffer.allocate(CHUNK_ROWS * rowLongs * Long.BYTES);
      for (int first = 0; first < rows; first += CHUNK_ROWS) {
        LongBuffer longs = bytes.asLongBuffer();
        for (int row = first; row < Math.min(rows, first + CHUNK_ROWS); row++) {
          longs.put(frozen.get(row / CHUNK_ROWS), start(row), rowLongs);
        }
        out.write(bytes.array(), 0, longs.position() * Long.BYTES);
      }
    };
  }

  /** Fills an empty table. A transferred snapshot may be forged, so each row is checked. */
  void restore(DataInputStream in, long maxRows, Predicate<long[]> isValid) throws IOException {
    int rows = in.readInt();
    if (rows < 0 || rows > maxRows) {
      throw new IOException("the notary's snapshot has " + rows + " rows, beyond its quota");
    }
    long[] row = new long[rowLongs];
    ByteBuffer bytes = ByteBuffer.allocate(rowLongs * Long.BYTES);
    for (int i = 0; i < rows; i++) {
      in.readFully(bytes.array());
      bytes.asLongBuffer().get(row);
      if (!isValid.test(row) || find(row) >= 0) {
        throw new IOException("row " + i + " of the notary's snapshot is invalid");
      }
      add(row);
    }
  }
}
