package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.message.SqlColumn;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Converts the values of a result in the cases where the engines' own drivers differ. */
@NullMarked
final class ColumnValues {
  private static final Map<String, Integer> H2_TYPES =
      Map.of(
          "CHARACTER", Types.CHAR,
          "CHARACTER VARYING", Types.VARCHAR,
          "BINARY VARYING", Types.VARBINARY,
          "DOUBLE PRECISION", Types.DOUBLE,
          "TIME WITH TIME ZONE", Types.TIME_WITH_TIMEZONE,
          "TIMESTAMP WITH TIME ZONE", Types.TIMESTAMP_WITH_TIMEZONE,
          "UUID", Types.BINARY);

  private ColumnValues() {}

  /** H2 names its types in upper case. PostgreSQL uses lower case, or quotes. */
  private static boolean isPostgres(SqlColumn column) {
    return !column.typeName().isEmpty() && !Character.isUpperCase(column.typeName().charAt(0));
  }

  static <T> @Nullable T to(Class<T> type, @Nullable Object value, SqlColumn column)
      throws SQLException {
    if (value == null) {
      return null;
    } else if (type == String.class || type == Reader.class) {
      return Conversions.to(type, text(value, column));
    } else if (type == Array.class && value instanceof Object[] elements) {
      return type.cast(array(elements, column));
    } else if (type.isArray() && type != byte[].class && value instanceof Object[] elements) {
      return type.cast(LockstepArray.typed(elements, type.getComponentType()));
    } else if (PgObjects.isOne(type)) {
      return PgObjects.create(type, column.typeName(), text(value, column));
    }
    return Conversions.to(type, value);
  }

  static @Nullable Object toObject(@Nullable Object value, SqlColumn column) throws SQLException {
    return value instanceof Object[] elements
        ? array(elements, column)
        : Conversions.toObject(value, column.className(), column.jdbcType());
  }

  private static String text(Object value, SqlColumn column) throws SQLException {
    return isPostgres(column) ? PostgresText.of(value) : h2Text(withUuids(value, column));
  }

  /** H2's UUIDs arrive as bytes. */
  private static Object withUuids(Object value, SqlColumn column) throws SQLException {
    if (!column.typeName().startsWith("UUID")) {
      return value;
    }
    if (!(value instanceof Object[] elements)) {
      return Conversions.to(UUID.class, value);
    }
    Object[] converted = new Object[elements.length];
    for (int i = 0; i < elements.length; i++) {
      if (elements[i] != null) {
        converted[i] = withUuids(elements[i], column);
      }
    }
    return converted;
  }

  private static String h2Text(Object value) throws SQLException {
    if (value instanceof Boolean truth) {
      return truth ? "TRUE" : "FALSE";
    } else if (value instanceof byte[] bytes) {
      return new String(bytes, StandardCharsets.UTF_8);
    } else if (value instanceof Object[] elements) {
      StringJoiner text = new StringJoiner(", ", "[", "]");
      for (Object element : elements) {
        text.add(element == null ? "null" : h2Text(element));
      }
      return text.toString();
    }
    return Conversions.text(value);
  }

  private static Array array(@Nullable Object[] elements, SqlColumn column) throws SQLException {
    if (isPostgres(column)) {
      return LockstepArray.ofPostgres(
          elements, column.typeName().replaceFirst("^_|(?<=\"\\.\")_", ""));
    }
    String name = column.typeName().replaceAll("\\(.*?\\)| ARRAY(\\[\\d+])?$", "");
    return new LockstepArray((Object[]) withUuids(elements, column), name, h2Type(name));
  }

  private static int h2Type(String name) {
    for (JDBCType type : JDBCType.values()) {
      if (type.name().equals(name)) {
        return type.getVendorTypeNumber();
      }
    }
    return name.endsWith(" ARRAY") ? Types.ARRAY : H2_TYPES.getOrDefault(name, Types.OTHER);
  }
}
