package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.SqlParameter;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Binds parameters to a statement of the engine. Logged commands are bound again at every restart,
 * so the meaning of an existing kind of parameter must never change.
 */
@NullMarked
public final class JdbcParameters {
  /** A value of each class whose other values the driver may refuse. */
  private static final Map<Class<?>, Object> SAMPLES =
      Map.of(
          String.class,
          "",
          BigDecimal.class,
          BigDecimal.ONE,
          LocalDate.class,
          LocalDate.EPOCH,
          LocalDateTime.class,
          LocalDate.EPOCH.atStartOfDay(),
          OffsetDateTime.class,
          Instant.EPOCH.atOffset(ZoneOffset.UTC));

  private JdbcParameters() {}

  /** A text that is equal for parameters which the engine gets with the same types. */
  public static String types(List<SqlParameter> parameters) {
    StringBuilder types = new StringBuilder();
    for (SqlParameter parameter : parameters) {
      Object value = parameter.valueOrNull();
      types.append(parameter.jdbcType());
      types
          .append(
              value instanceof Object[] array
                  ? elementType(array)
                  : value == null ? "" : value.getClass().getName())
          .append(',');
    }
    return types.toString();
  }

  /** Binds other values of the same {@link #types}. */
  static void bindTypes(PreparedStatement statement, List<SqlParameter> parameters)
      throws SQLException {
    for (int i = 0; i < parameters.size(); i++) {
      Object value = parameters.get(i).valueOrNull();
      if (value instanceof Object[] array) {
        statement.setArray(
            i + 1, statement.getConnection().createArrayOf(elementType(array), new Object[0]));
      } else {
        Object sample = value == null ? null : SAMPLES.getOrDefault(value.getClass(), value);
        bind(statement, i + 1, new SqlParameter(sample, parameters.get(i).jdbcType()));
      }
    }
  }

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
