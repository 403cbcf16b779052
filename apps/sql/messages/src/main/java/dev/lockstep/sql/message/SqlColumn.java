package dev.lockstep.sql.message;

import java.util.Objects;

/**
 * A column of a result, as the engine describes it.
 *
 * @param jdbcType one of {@link java.sql.Types}
 * @param typeName what the engine calls the type
 * @param precision digits, or characters; 0 if it does not apply
 * @param scale digits behind the point
 */
public record SqlColumn(String label, int jdbcType, String typeName, int precision, int scale) {
  public SqlColumn {
    Objects.requireNonNull(label, "label");
    Objects.requireNonNull(typeName, "typeName");
  }

  /** A column without a precision. */
  public static SqlColumn of(String label, int jdbcType, String typeName) {
    return new SqlColumn(label, jdbcType, typeName, 0, 0);
  }

  /** The same under other names. */
  public SqlColumn named(String otherLabel, String otherType) {
    return new SqlColumn(otherLabel, jdbcType, otherType, precision, scale);
  }
}
