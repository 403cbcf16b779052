package dev.lockstep.sql.tests.differential;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.postgresql.util.PGobject;

/**
 * The outcome of a statement, with values in a form that does not depend on the driver.
 *
 * @param state the SQLState, or empty after success
 * @param count the update count, or -1
 */
record Answer(
    String state, String message, long count, List<String> labels, List<List<Object>> rows) {
  static Answer of(Connection connection, Sql sql) {
    boolean keys = sql.generatedKeys.length > 0;
    try {
      if (sql.parameters.isEmpty() && !keys) {
        try (Statement statement = connection.createStatement()) {
          return statement.execute(sql.text)
              ? read(-1, statement.getResultSet())
              : counted(sql, statement);
        }
      }
      try (PreparedStatement statement =
          keys
              ? connection.prepareStatement(sql.text, sql.generatedKeys)
              : connection.prepareStatement(sql.text)) {
        for (int i = 0; i < sql.parameters.size(); i++) {
          statement.setObject(i + 1, sql.parameters.get(i));
        }
        if (keys) {
          return read(statement.executeUpdate(), statement.getGeneratedKeys());
        }
        return statement.execute() ? read(-1, statement.getResultSet()) : counted(sql, statement);
      }
    } catch (SQLException e) {
      return failed(e);
    }
  }

  static Answer failed(SQLException e) {
    return new Answer(
        Objects.toString(e.getSQLState(), "none"),
        String.valueOf(e.getMessage()),
        -1,
        List.of(),
        List.of());
  }

  static Answer done(long count) {
    return new Answer("", "", count, List.of(), List.of());
  }

  /** JDBC defines no count for DDL, and engines report rows for some forms. */
  private static Answer counted(Sql sql, Statement statement) throws SQLException {
    return done(sql.kind == Sql.Kind.DDL ? 0 : statement.getUpdateCount());
  }

  private static Answer read(long count, ResultSet result) throws SQLException {
    ResultSetMetaData columns = result.getMetaData();
    List<String> labels = new ArrayList<>();
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      labels.add(columns.getColumnLabel(i));
    }
    List<List<Object>> rows = new ArrayList<>();
    while (result.next()) {
      List<Object> row = new ArrayList<>();
      for (int i = 1; i <= labels.size(); i++) {
        row.add(value(result, columns.getColumnTypeName(i).toLowerCase(Locale.ROOT), i));
      }
      rows.add(row);
    }
    return new Answer("", "", count, labels, rows);
  }

  private static Object value(ResultSet result, String type, int column) throws SQLException {
    return switch (type) {
      case "json", "jsonb", "interval" -> result.getString(column);
      case "date" -> result.getObject(column, LocalDate.class);
      case "timestamp" -> result.getObject(column, LocalDateTime.class);
      case "timestamptz", "timestamp with time zone" ->
          normal(result.getObject(column, OffsetDateTime.class));
      default -> normal(result.getObject(column));
    };
  }

  private static Object normal(Object value) throws SQLException {
    if (value instanceof java.sql.Array array) {
      return normal(array.getArray());
    } else if (value instanceof Object[] elements) {
      List<Object> list = new ArrayList<>();
      for (Object element : elements) {
        list.add(normal(element));
      }
      return list;
    } else if (value instanceof PGobject text) {
      return text.getValue();
    } else if (value instanceof byte[] bytes) {
      return "0x" + HexFormat.of().formatHex(bytes);
    } else if (value instanceof OffsetDateTime time) {
      return time.toInstant();
    } else if (value instanceof BigDecimal number) {
      // Which of 1.0 and 1.00 stands for both in DISTINCT or MIN is open.
      return new BigDecimal(number.stripTrailingZeros().toPlainString());
    } else if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
      return ((Number) value).longValue();
    }
    return value;
  }

  boolean succeeded() {
    return state.isEmpty();
  }

  boolean refused() {
    return state.equals("0A000");
  }

  /** The values, other than NULL, of the column with this label in any case. */
  List<Object> column(String label) {
    List<Object> values = new ArrayList<>();
    for (int i = 0; i < labels.size(); i++) {
      if (labels.get(i).equalsIgnoreCase(label)) {
        for (List<Object> row : rows) {
          values.add(row.get(i));
        }
      }
    }
    values.removeIf(Objects::isNull);
    return values;
  }

  /** The rows as text, in an order that depends on their values only. */
  List<String> sortedRows() {
    return rows.stream().map(Object::toString).sorted().toList();
  }

  @Override
  public String toString() {
    if (!succeeded()) {
      return state + " " + message.lines().findFirst().orElse("");
    }
    return (count < 0 ? "" : "count " + count + " ")
        + (labels.isEmpty() ? "" : labels + " " + rows);
  }
}
