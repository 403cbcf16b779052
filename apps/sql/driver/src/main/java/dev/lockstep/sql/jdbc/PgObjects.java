package dev.lockstep.sql.jdbc;

import java.sql.SQLDataException;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Supports {@code PGobject} and its subclasses for programs that bring PostgreSQL's driver along.
 * This driver does not depend on it, hence the reflection.
 */
@NullMarked
final class PgObjects {
  private PgObjects() {}

  static boolean isOne(@Nullable Class<?> type) {
    return type != null
        && (type.getName().equals("org.postgresql.util.PGobject") || isOne(type.getSuperclass()));
  }

  static @Nullable String type(Object object) throws SQLException {
    return get(object, "getType");
  }

  static @Nullable String value(Object object) throws SQLException {
    return get(object, "getValue");
  }

  private static @Nullable String get(Object object, String getter) throws SQLException {
    try {
      return (String) object.getClass().getMethod(getter).invoke(object);
    } catch (ReflectiveOperationException e) {
      throw new SQLDataException("The PGobject cannot be read.", "22018", e);
    }
  }

  static <T> T create(Class<T> type, String typeName, String value) throws SQLException {
    try {
      T object = type.getConstructor().newInstance();
      type.getMethod("setType", String.class).invoke(object, typeName);
      type.getMethod("setValue", String.class).invoke(object, value);
      return object;
    } catch (ReflectiveOperationException e) {
      throw new SQLDataException(
          "A value of type " + typeName + " is not a " + type.getName() + ".", "22018", e);
    }
  }
}
