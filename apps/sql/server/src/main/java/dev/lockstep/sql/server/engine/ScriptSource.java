package dev.lockstep.sql.server.engine;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The parts of an export that depend on the engine, the same on all replicas. */
@NullMarked
public final class ScriptSource {

  private final JdbcConnection connection;
  private @Nullable SizedCursor rows;
  private int columns;

  private ScriptSource(JdbcConnection connection) {
    this.connection = connection;
  }

  /** Reads from the snapshot of a transaction. */
  public static ScriptSource of(EngineTransaction transaction) throws SQLException {
    if (!(transaction instanceof PostgresTransaction jdbc)) {
      throw new SQLException("this engine cannot be exported", "0A000");
    }
    return new ScriptSource(jdbc.connection());
  }

  /** Statements that put sequences at their positions. */
  public static List<String> positions(Map<String, SequenceState> states) {
    List<String> statements = new ArrayList<>();
    states.forEach((name, state) -> statements.add(postgresPosition(name, state)));
    return statements;
  }

  private static String postgresPosition(String name, SequenceState state) {
    String literal = "'" + name.replace("'", "''") + "'";
    return "SELECT pg_catalog.setval("
        + literal
        + ", "
        + state.value()
        + ", "
        + state.called()
        + ")";
  }

  /** Starts to read a table, and returns its name with its column list. */
  public String open(TableInfo table) throws SQLException {
    List<String> names = table.stored().stream().map(c -> Dialect.quoted(c.name())).toList();
    String list = "(" + String.join(", ", names) + ")";
    String order = "";
    if (table.primaryKey().isEmpty() && !names.isEmpty()) {

      order = " ORDER BY " + ("ROW" + list + "::text COLLATE \"C\"");
    }
    rows = connection.openCursor(connection.engine().select(table) + order);
    columns = names.size();
    return table.qualified() + (names.isEmpty() ? "" : " " + list);
  }

  /** The next row of the table; null at its end, or if none is open. */
  public @Nullable String nextRow() throws SQLException {
    ResultSet row = rows == null ? null : rows.next();
    if (row == null) {
      rows = null;
      return null;
    }
    StringJoiner text = new StringJoiner("\t");
    for (int i = 1; i <= columns; i++) {
      text.add(copyText(row.getString(i)));
    }
    return text.toString();
  }

  private static String copyText(@Nullable String value) {
    return value == null
        ? "\\N"
        : value
            .replace("\\", "\\\\")
            .replace("\t", "\\t")
            .replace("\n", "\\n")
            .replace("\r", "\\r");
  }
}
