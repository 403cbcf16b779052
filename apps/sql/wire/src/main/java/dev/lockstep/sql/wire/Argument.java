package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.SqlParameter;
import java.math.BigInteger;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The value of a parameter.
 *
 * @param type null leaves it to the engine
 * @param value text, the bytes of a {@code bytea}, or null
 */
@NullMarked
record Argument(@Nullable PgType type, @Nullable Object value) {
  @Nullable String text() throws SQLException {
    return value == null ? null : Result.text(value);
  }

  /**
   * The parameter, if the group binds a Java value with exactly this type. Such a marker needs no
   * cast.
   */
  Optional<SqlParameter> exact() {
    if (type == null || value == null) {
      return Optional.empty();
    } else if (value instanceof byte[] || type.is("varchar")) {
      return Optional.of(SqlParameter.of(value));
    } else if (type.is("int4") && value.toString().matches("-?[0-9]{1,9}")) {
      return Optional.of(SqlParameter.of(Integer.valueOf(value.toString())));
    }
    return type.is("int8")
            && value.toString().matches("-?[0-9]{1,19}")
            && new BigInteger(value.toString()).bitLength() < Long.SIZE
        ? Optional.of(SqlParameter.of(Long.valueOf(value.toString())))
        : Optional.empty();
  }

  /** The parameter as text whose type follows from its place. */
  SqlParameter untyped() throws SQLException {
    return new SqlParameter(text(), Types.OTHER);
  }
}
