package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.server.state.StoredTable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Sorts any number of written rows by their keys in the store, and adds up their copies. */
@NullMarked
final class NetRows implements Closeable {
  private static final int TRAILER_BYTES = 2 * Integer.BYTES;

  /** Takes the rows of one key, those that were removed first. */
  interface Sink {
    void add(long table, byte[] row, int copies);
  }

  private record Count(ByteBuffer keyAndRow, int keyBytes, int copies) {
    ByteBuffer key() {
      return keyAndRow.slice(0, keyBytes);
    }
  }

  /** Each entry has the key, the row, the length of the key and the copies. */
  private final ExternalSort sort;

  /** Those with the last key, without the ones that have cancelled each other out. */
  private final List<Count> group = new ArrayList<>();

  /** Its temporary files go into a folder. */
  NetRows(Path folder) {
    sort = new ExternalSort(folder, ExternalSort.BYTES_MAX);
  }

  void add(StoredTable table, byte[] row, int copies) throws IOException {
    try {
      byte[] key = table.keyOf(table.decode(table.layout(), row));
      sort.add(
          ByteBuffer.allocate(key.length + row.length + TRAILER_BYTES)
              .put(key)
              .put(row)
              .putInt(key.length)
              .putInt(copies)
              .array());
    } catch (RefusedException e) {
      throw new IOException("a written row does not fit " + table.name(), e);
    }
  }

  void drain(Sink sink) throws IOException {
    sort.drain(entry -> {
      int end = entry.length - TRAILER_BYTES;
      ByteBuffer bytes = ByteBuffer.wrap(entry);
      Count next =
          new Count(bytes.slice(0, end), bytes.getInt(end), bytes.getInt(end + Integer.BYTES));
      if (!group.isEmpty() && !group.getLast().key().equals(next.key())) {
        flush(sink);
      }
      if (!group.isEmpty() && group.getLast().keyAndRow.equals(next.keyAndRow)) {
        next = new Count(next.keyAndRow, next.keyBytes, next.copies + group.removeLast().copies);
      }
      if (next.copies != 0) {
        group.add(next);
      }
    });
    flush(sink);
  }

  private void flush(Sink sink) {
    group.sort(Comparator.comparingInt(Count::copies));
    for (Count each : group) {
      byte[] row = new byte[each.keyAndRow.capacity() - each.keyBytes];
      each.keyAndRow.get(each.keyBytes, row);
      sink.add(each.keyAndRow.getLong(0), row, each.copies);
    }
    group.clear();
  }

  @Override
  public void close() throws IOException {
    sort.close();
  }
}
