package dev.lockstep.cli.sql.script;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An INSERT that can be part of a batch.
 *
 * @param values of its markers: strings, whose type the engine derives, byte arrays and nulls
 * @param line of the script
 */
@NullMarked
record Insert(String sql, List<@Nullable Object> values, long line) {
  /** Roughly what it adds to a batch, in characters. */
  long size() {
    long size = values.isEmpty() ? sql.length() : 0;
    for (Object value : values) {
      size += 10 + (value instanceof byte[] bytes ? bytes.length : String.valueOf(value).length());
    }
    return size;
  }
}
