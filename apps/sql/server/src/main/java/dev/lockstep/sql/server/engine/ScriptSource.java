package dev.lockstep.sql.server.engine;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The parts of an export that depend on the engine, the same on all replicas. */
@NullMarked
public final class ScriptSource {
  private static final String POSTGRES_SUSPENSIONS =
      """
      SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname),
          format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname,
              pg_get_constraintdef(oid))
      FROM pg_constraint WHERE contype = 'f' AND conparentid = 0
      UNION ALL
      SELECT format('ALTER TABLE %s DISABLE TRIGGER %I', tgrelid::regclass, tgname),
          format('ALTER TABLE %s ENABLE %sTRIGGER %I', tgrelid::regclass,
              CASE tgenabled WHEN 'A' THEN 'ALWAYS ' ELSE '' END, tgname)
      FROM pg_trigger t JOIN pg_class c ON c.oid = tgrelid
      WHERE NOT tgisinternal AND tgenabled IN ('O', 'A') AND relkind = 'r' AND tgname <> '\
      """
          + EngineControl.OWN_SCHEMA
          + "'";

  /** A foreign key or a trigger, which must be out of the way while rows are loaded. */
  public record Suspension(String suspend, String resume) {}

  private final JdbcConnection connection;
  private @Nullable ResultSet rows;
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

  /** All foreign keys and triggers. */
  public List<Suspension> suspensions() throws SQLException {
    List<Suspension> all = new ArrayList<>();
    // With this path the catalogue's functions qualify every name.
    connection.run("SAVEPOINT lockstep_export; SET LOCAL search_path = pg_catalog");
    PostgresCatalog.each(
        connection.jdbc(),
        POSTGRES_SUSPENSIONS,
        row -> all.add(new Suspension(row.getString(1), row.getString(2))));
    connection.run("ROLLBACK TO lockstep_export; RELEASE lockstep_export");
    all.sort(Comparator.comparing(Suspension::suspend));
    return all;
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
    ResultSet row = rows;
    if (row == null) {
      return null;
    } else if (!row.next()) {
      rows = null;
      row.close();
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
