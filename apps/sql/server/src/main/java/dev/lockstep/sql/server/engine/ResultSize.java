package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.ResultHash;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bounds a result while it is read. One row can refer to the same long value thousands of times.
 */
@NullMarked
final class ResultSize {
  /** Larger results are refused: they are held whole, several times. */
  private static final long BYTES_MAX = 32L << 20;

  /** As PostgreSQL sends it, a result can be four times as long as its encoding. */
  private static final long TEXT_BYTES_MAX = 4 * BYTES_MAX;

  /** A quarter of what the driver takes for an element while it parses an array. */
  private static final int ELEMENT_BYTES = 32;

  private long encodedBytes;

  /** Never more than the row's encoding, so that the early check refuses no result that fits. */
  private long rowBytes;

  /** Counts a column or an array element of the current row. An array's elements count apart. */
  void addValue(@Nullable Object value) throws SQLException {
    rowBytes++;
    if (value instanceof String text) {
      rowBytes += text.length();
    } else if (value instanceof byte[] bytes) {
      rowBytes += bytes.length;
    }
    check();
  }

  /** Ends the current row, and counts its exact size. */
  void addRow(Object[] row) throws SQLException {
    rowBytes = 0;
    encodedBytes += ResultHash.encoded(row).length;
    check();
  }

  /** Checks a result by the length of PostgreSQL's messages. */
  static void checkText(long bytes) throws SQLException {
    if (bytes > TEXT_BYTES_MAX) {
      throw tooLarge();
    }
  }

  /** Checks an array before the driver parses all of its text at once. */
  static void checkArray(String text) throws SQLException {
    long bytes = ELEMENT_BYTES * text.chars().filter(each -> each == ',').count();
    if (bytes > LargeResults.BYTES) {
      LargeResults.admit(bytes);
    }
  }

  private void check() throws SQLException {
    if (encodedBytes + rowBytes > BYTES_MAX) {
      throw tooLarge();
    }
  }

  private static SQLException tooLarge() {
    return new SQLException(
        "the result has more than "
            + (BYTES_MAX >> 20)
            + " MiB; ask for it in parts, with LIMIT or a condition on the key",
        "54000");
  }
}
