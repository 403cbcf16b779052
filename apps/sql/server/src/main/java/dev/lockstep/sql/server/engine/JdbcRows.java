package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlRows;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Results of JDBC as values that are the same on every replica. */
final class JdbcRows {
  /** The types whose values stay objects where the others are text. */
  private static final Set<String> EXACT = Set.of("bool", "bytea", "oid", "int2", "int4", "int8");

  /** The driver tells these by what it remembers of a column's default, which may be outdated. */
  private static final Map<String, String> SERIALS =
      Map.of("smallserial", "int2", "serial", "int4", "bigserial", "int8");

  private JdbcRows() {}

  static List<SqlColumn> columns(ResultSetMetaData metadata) throws SQLException {
    List<SqlColumn> columns = new ArrayList<>();
    for (int i = 1; i <= metadata.getColumnCount(); i++) {
      columns.add(
          new SqlColumn(
              metadata.getColumnLabel(i),
              metadata.getColumnType(i),
              typeName(metadata, i),
              metadata.getPrecision(i),
              metadata.getScale(i)));
    }
    return columns;
  }

  private static String typeName(ResultSetMetaData metadata, int column) throws SQLException {
    String name = Objects.requireNonNullElse(metadata.getColumnTypeName(column), "");
    return SERIALS.getOrDefault(name, name);
  }

  /** Whether the columns of an earlier result fit: types may follow those of the parameters. */
  static boolean haveTypes(ResultSetMetaData metadata, List<SqlColumn> columns)
      throws SQLException {
    boolean same = metadata.getColumnCount() == columns.size();
    for (int i = 0; same && i < columns.size(); i++) {
      same = columns.get(i).typeName().equals(typeName(metadata, i + 1));
    }
    return same;
  }

  /** Reads all rows. */
  static SqlRows read(ResultSet results, List<SqlColumn> columns, boolean asText)
      throws SQLException {
    List<Object[]> rows = new ArrayList<>();
    ResultSize size = new ResultSize();
    while (results.next()) {
      Object[] row = row(results, columns, asText, size);
      size.addRow(row);
      rows.add(row);
    }
    return new SqlRows(columns, rows);
  }

  private static Object[] row(
      ResultSet results, List<SqlColumn> columns, boolean asText, ResultSize size)
      throws SQLException {
    Object[] row = new Object[columns.size()];
    for (int i = 0; i < row.length; i++) {
      row[i] =
          asText && !EXACT.contains(columns.get(i).typeName())
              ? results.getString(i + 1)
              : value(results, i + 1, columns.get(i).jdbcType(), columns.get(i).typeName(), size);
      size.addValue(row[i]);
    }
    return row;
  }

  private static Object value(
      ResultSet results, int index, int type, String typeName, ResultSize size)
      throws SQLException {
    Object value =
        switch (type) {
          case Types.BIT, Types.BOOLEAN ->
              typeName.equalsIgnoreCase("bit")
                  ? results.getString(index)
                  : (Object) results.getBoolean(index);
          case Types.TINYINT, Types.SMALLINT, Types.INTEGER -> results.getInt(index);
          case Types.BIGINT -> results.getLong(index);
          case Types.NUMERIC, Types.DECIMAL -> decimal(results, index);
          case Types.REAL -> results.getFloat(index);
          case Types.DOUBLE, Types.FLOAT ->
              typeName.equalsIgnoreCase("money")
                  ? results.getString(index)
                  : (Object) results.getDouble(index);
          case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB ->
              results.getBytes(index);
          case Types.DATE -> results.getObject(index, LocalDate.class);
          case Types.TIME -> time(results, index, typeName);
          case Types.TIME_WITH_TIMEZONE -> results.getObject(index, OffsetTime.class);
          case Types.TIMESTAMP -> timestamp(results, index, typeName);
          case Types.TIMESTAMP_WITH_TIMEZONE -> results.getObject(index, OffsetDateTime.class);
          case Types.ARRAY -> array(results.getArray(index), size);
          default ->
              typeName.equalsIgnoreCase("uuid")
                  ? results.getObject(index, UUID.class)
                  : results.getString(index);
        };
    return results.wasNull() ? null : value;
  }

  /** PostgreSQL's numbers may be no number. */
  private static Object decimal(ResultSet results, int index) throws SQLException {
    String text = results.getString(index);
    if (text == null) {
      return null;
    }
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException e) {
      return text;
    }
  }

  /** PostgreSQL calls both kinds of times by one number. */
  private static Object time(ResultSet results, int index, String typeName) throws SQLException {
    return typeName.equalsIgnoreCase("timetz")
        ? results.getObject(index, OffsetTime.class)
        : results.getObject(index, LocalTime.class);
  }

  private static Object timestamp(ResultSet results, int index, String typeName)
      throws SQLException {
    return typeName.equalsIgnoreCase("timestamptz")
        ? utc(results, index)
        : results.getObject(index, LocalDateTime.class);
  }

  private static Object utc(ResultSet results, int index) throws SQLException {
    OffsetDateTime time = results.getObject(index, OffsetDateTime.class);
    // PostgreSQL's infinities are the ends of Java's time, which no other zone has.
    boolean stays =
        time == null || time.equals(OffsetDateTime.MIN) || time.equals(OffsetDateTime.MAX);
    return stays ? time : time.withOffsetSameInstant(ZoneOffset.UTC);
  }

  private static Object array(Array array, ResultSize size) throws SQLException {
    if (array == null) {
      return null;
    }
    ResultSize.checkArray(array.toString());
    List<Object> elements = new ArrayList<>();
    try (ResultSet each = array.getResultSet()) {
      while (each.next()) {
        ResultSetMetaData of = each.getMetaData();
        Object element = value(each, 2, of.getColumnType(2), of.getColumnTypeName(2), size);
        size.addValue(element);
        elements.add(element);
      }
    }
    return elements.toArray();
  }
}
