package dev.lockstep.sql.wire;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A type as clients see it.
 *
 * @param name that of {@code pg_type} for a built-in type, and else the qualified name
 * @param length in bytes, or negative if it varies
 * @param element of a built-in array type
 */
@NullMarked
record PgType(int oid, String name, int length, @Nullable PgType element) {
  /** How a cast names it. With quotes, {@code bit} and {@code char} get no default length. */
  String sql() {
    return name.contains(".") ? name : '"' + name + '"';
  }

  boolean is(String other) {
    return name.equals(other);
  }
}
