package dev.lockstep.sql.server.engine;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Estimates sizes, for those who send or read rows in batches. */
@NullMarked
final class RowBatches {
  private RowBatches() {}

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
