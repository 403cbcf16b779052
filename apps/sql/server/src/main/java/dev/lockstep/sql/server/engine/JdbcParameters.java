package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlParameter;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Binds parameters to a statement of the engine. Logged commands are bound again at every restart,
 * so the meaning of an existing kind of parameter must never change.
 */
@NullMarked
final class JdbcParameters {
  private JdbcParameters() {}

  static void bind(PreparedStatement statement, List<SqlParameter> parameters) throws SQLException {
    for (int i = 0; i < parameters.size(); i++) {
      bind(statement, i + 1, parameters.get(i));
    }
  }

  private static void bind(PreparedStatement statement, int index, SqlParameter parameter)
      throws SQLException {
    Object value = parameter.valueOrNull();
    if (value == null) {
      statement.setNull(index, parameter.jdbcType());
    } else if (value instanceof Object[] array) {
      statement.setArray(index, statement.getConnection().createArrayOf(elementType(array), array));
    } else if (value instanceof byte[] bytes) {
      statement.setBytes(index, bytes);
    } else if (value instanceof String text && parameter.jdbcType() == Types.OTHER) {
      statement.setObject(index, text, Types.OTHER);
    } else {
      statement.setObject(index, value);
    }
  }

  private static String elementType(Object[] array) {
    Object first = Arrays.stream(array).filter(Objects::nonNull).findFirst().orElse("");
    if (first instanceof Integer) {
      return "integer";
    } else if (first instanceof Long) {
      return "bigint";
    } else if (first instanceof Boolean) {
      return "boolean";
    } else if (first instanceof BigDecimal) {
      return "numeric";
    }
    return first instanceof UUID ? "uuid" : "varchar";
  }
}
