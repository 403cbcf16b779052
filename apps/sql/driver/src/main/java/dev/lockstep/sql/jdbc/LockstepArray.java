package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.jdbc.refused.Refusal;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlRows;
import java.lang.invoke.MethodType;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** An array whose elements are here. */
final class LockstepArray implements Array {
  private final Object[] elements;
  private final String baseTypeName;
  private final int baseType;

  /** The class of the elements that {@link #getArray()} returns; null for H2's {@code Object[]}. */
  private final Class<?> postgresClassOrNull;

  /**
   * @param elements of the classes of {@link dev.lockstep.sql.message.SqlValues}
   */
  LockstepArray(Object[] elements, String baseTypeName, int baseType) {
    this(elements, baseTypeName, baseType, null);
  }

  private LockstepArray(
      Object[] elements, String baseTypeName, int baseType, Class<?> postgresClassOrNull) {
    this.postgresClassOrNull = postgresClassOrNull;
    this.elements = elements.clone();
    this.baseTypeName = baseTypeName;
    this.baseType = baseType;
  }

  /** An array of a result of PostgreSQL, whose driver returns arrays of the elements' class. */
  static LockstepArray ofPostgres(Object[] elements, String baseTypeName) {
    PostgresArrays.ElementType type = PostgresArrays.named(baseTypeName);
    return new LockstepArray(elements, baseTypeName, type.jdbcType(), type.returned());
  }

  /** Converts elements to an array of a class. Nested arrays add dimensions to it. */
  static Object typed(Object[] elements, Class<?> component) throws SQLException {
    Class<?> type = component;
    for (Object first = elements.length == 0 ? null : elements[0];
        first instanceof Object[] inner && !component.isArray() && component != Object.class;
        first = inner.length == 0 ? null : inner[0]) {
      type = type.arrayType();
    }
    Object array = java.lang.reflect.Array.newInstance(type, elements.length);
    Class<?> boxed = MethodType.methodType(type).wrap().returnType();
    for (int i = 0; i < elements.length; i++) {
      Object element = elements[i];
      if (element instanceof Object[] inner && type.isArray()) {
        element = typed(inner, type.getComponentType());
      } else if (element == null && type.isPrimitive()) {
        throw Conversions.unfit("NULL", "a " + type.getName());
      } else if (type != Object.class) {
        element = Conversions.to(boxed, element);
      }
      java.lang.reflect.Array.set(array, i, element);
    }
    return array;
  }

  /** The elements as they were given, before any conversion. */
  Object[] elements() {
    return elements.clone();
  }

  private Object returned(Object[] part) throws SQLException {
    if (postgresClassOrNull != null) {
      return typed(part, postgresClassOrNull);
    }
    for (int i = 0; i < part.length; i++) {
      part[i] = Conversions.toObject(part[i], "", baseType);
    }
    return part;
  }

  @Override
  public String getBaseTypeName() {
    return baseTypeName;
  }

  @Override
  public int getBaseType() {
    return baseType;
  }

  @Override
  public Object getArray() throws SQLException {
    return returned(elements.clone());
  }

  @Override
  public Object getArray(long index, int count) throws SQLException {
    if (index < 1 || count < 0 || index - 1 + count > elements.length) {
      throw new SQLException(
          "The array has " + elements.length + " elements, but not " + count + " from " + index,
          "2202E");
    }
    return returned(Arrays.copyOfRange(elements, (int) index - 1, (int) index - 1 + count));
  }

  @Override
  public ResultSet getResultSet() throws SQLException {
    List<Object[]> rows = new ArrayList<>();
    for (int i = 0; i < elements.length; i++) {
      rows.add(new Object[] {i + 1, elements[i]});
    }
    return LockstepResultSet.of(
        new SqlRows(
            List.of(
                SqlColumn.of("INDEX", Types.INTEGER, "INTEGER"),
                SqlColumn.of("VALUE", baseType, baseTypeName)),
            rows));
  }

  @Override
  public Object getArray(Map<String, Class<?>> types) throws SQLException {
    throw Refusal.of("Array.getArray with a map of types");
  }

  @Override
  public Object getArray(long index, int count, Map<String, Class<?>> types) throws SQLException {
    throw Refusal.of("Array.getArray with a map of types");
  }

  @Override
  public ResultSet getResultSet(Map<String, Class<?>> types) throws SQLException {
    throw Refusal.of("Array.getResultSet with a map of types");
  }

  @Override
  public ResultSet getResultSet(long index, int count) throws SQLException {
    throw Refusal.of("Array.getResultSet of a part");
  }

  @Override
  public ResultSet getResultSet(long index, int count, Map<String, Class<?>> types)
      throws SQLException {
    throw Refusal.of("Array.getResultSet of a part");
  }

  /** Does nothing: an array holds nothing but memory. */
  @Override
  public void free() {}

  @Override
  public String toString() {
    try {
      return postgresClassOrNull == null
          ? Arrays.deepToString(elements)
          : PostgresText.of(elements);
    } catch (SQLException e) {
      throw new IllegalStateException("every value of a result has a text", e);
    }
  }
}
