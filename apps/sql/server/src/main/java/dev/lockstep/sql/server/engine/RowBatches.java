package dev.lockstep.sql.server.engine;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The size of the batches in which the rows of a checkpoint leave and enter an engine. */
@NullMarked
final class RowBatches {
  static final int BYTES_MAX = 4 << 20;
  static final int FETCH_ROWS_MIN = 8;
  private static final int FETCH_ROWS_MAX = 1000;

  private RowBatches() {}

  /** How many rows to fetch at once if each has so many bytes. */
  static int fetchSize(long rowBytes) {
    return (int) Math.max(FETCH_ROWS_MIN, Math.min(FETCH_ROWS_MAX, BYTES_MAX / rowBytes));
  }

  /** About the size of a row or of one of its values; never 0. */
  static long bytesOf(@Nullable Object value) {
    long bytes = Long.BYTES;
    if (value instanceof String text) {
      bytes += text.length();
    } else if (value instanceof byte[] binary) {
      bytes += binary.length;
    } else if (value instanceof Object[] elements) {
      for (Object element : elements) {
        bytes += bytesOf(element);
      }
    }
    return bytes;
  }
}
