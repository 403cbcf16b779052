package dev.lockstep.typed;

import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The canonical JSON of one Java type, as each version of the service has it. */
@NullMarked
interface Codec {
  /**
   * In place of a version. A client ignores unknown fields, and leaves out later ones that have no
   * value.
   */
  int CLIENT = Integer.MAX_VALUE;

  /** Throws {@link Mismatch} for a value that could not be read back. */
  void write(Object value, StringBuilder out, int version);

  /** Reads the next value, or throws {@link Mismatch}. */
  Object read(JsonReader in, int version);

  /**
   * The order of sets and of a map's keys, which enters bytes and so is fixed. Two values are equal
   * in it if they have the same JSON in this version.
   */
  int compare(Object first, Object second, int version);

  default Comparator<Object> order(int version) {
    return (first, second) -> compare(first, second, version);
  }

  /** Compares two collections of such values: by size, and then value by value. */
  default int compareEach(Collection<?> first, Collection<?> second, int version) {
    int order = Integer.compare(first.size(), second.size());
    Iterator<?> others = second.iterator();
    for (Iterator<?> each = first.iterator(); order == 0 && each.hasNext(); ) {
      order = compare(Mismatch.present(each.next()), Mismatch.present(others.next()), version);
    }
    return order;
  }

  /**
   * Adds one line for each part of the type. Services store these lines, so their form is fixed.
   */
  void describe(String path, int version, List<String> lines);

  /** The members of its schema object in OpenAPI 3.0. */
  String schema(int version);

  /** The highest {@link Since} within it. */
  default int newestVersion() {
    return 1;
  }

  /** What a later field has in data from before its version; null if the type has no such value. */
  default @Nullable Object absent() {
    return null;
  }
}
