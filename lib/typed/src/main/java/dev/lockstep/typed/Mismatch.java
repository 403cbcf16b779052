package dev.lockstep.typed;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A value does not fit its type. The text enters replies, so it is fixed, and names no Java class.
 */
@NullMarked
final class Mismatch extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int SHOWN = 64;

  private final String path;

  Mismatch(String predicate) {
    this("", predicate);
  }

  private Mismatch(String path, @Nullable String predicate) {
    super(predicate, null, false, false);
    this.path = path;
  }

  /** The same, seen from the object or list that holds the value. */
  Mismatch in(String field) {
    return new Mismatch(path.isEmpty() ? shown(field) : shown(field) + "." + path, getMessage());
  }

  String sentence(String whole) {
    return (path.isEmpty() ? whole : "the field '" + path + "'") + " " + getMessage();
  }

  /** A caller's word, cut short and in printable ASCII. */
  static String shown(String word) {
    return (word.length() > SHOWN ? word.substring(0, SHOWN) + "..." : word)
        .replaceAll("[^ -~]", "?");
  }

  static Object present(@Nullable Object value) {
    if (value == null) {
      throw new Mismatch("is null; use Optional");
    }
    return value;
  }
}
