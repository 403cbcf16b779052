package dev.lockstep.storage.rolling;

import java.io.IOException;
import java.util.Iterator;
import java.util.NavigableMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The entries of a range, one after the other. */
@FunctionalInterface
@NullMarked
public interface Cursor extends AutoCloseable {
  /** The next entry, or null at the end. */
  @Nullable Change next() throws IOException;

  /** How many tombstones it has passed over without returning them, since the last call. */
  default long takePassed() {
    return 0;
  }

  @Override
  default void close() {}

  /** A cursor over a map. If both bounds are given, {@code from} must not be above {@code to}. */
  static Cursor over(
      NavigableMap<byte[], Change> map,
      byte @Nullable [] from,
      byte @Nullable [] to,
      boolean backward) {
    NavigableMap<byte[], Change> range = from == null ? map : map.tailMap(from, true);
    range = to == null ? range : range.headMap(to, false);
    Iterator<Change> each = (backward ? range.descendingMap() : range).values().iterator();
    return () -> each.hasNext() ? each.next() : null;
  }
}
