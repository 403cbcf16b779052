package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.jdbc.JdbcResultSet;
import org.h2.schema.Schema;
import org.h2.util.HasSQL;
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

  /** Types of H2 with values that are equal in a sort but differ as text. */
  private static final Set<String> H2_TIES =
      Set.of("TIMESTAMP WITH TIME ZONE", "TIME WITH TIME ZONE", "VARCHAR_IGNORECASE", "ARRAY");

  /** The name of an identity's sequence on H2: that of its table, and that of its column. */
  private static final Pattern H2_IDENTITY =
      Pattern.compile("((?:\"[^\"]*+\")++\\.(?:\"[^\"]*+\")++)\\.(.+)", Pattern.DOTALL);

  /** A foreign key or a trigger, which must be out of the way while rows are loaded. */
  public record Suspension(String suspend, String resume) {}

  private final boolean postgres;
  private final JdbcConnection connection;
  private @Nullable ResultSet rows;
  private int columns;

  private ScriptSource(boolean postgres, JdbcConnection connection) {
    this.postgres = postgres;
    this.connection = connection;
  }

  /** Reads from the snapshot of a transaction. */
  public static ScriptSource of(Dialect dialect, EngineTransaction transaction)
      throws SQLException {
    if (!(transaction instanceof JdbcTransaction jdbc)) {
      throw new SQLException("this engine cannot be exported", "0A000");
    }
    return new ScriptSource(dialect == Dialect.POSTGRESQL, jdbc.connection());
  }

  /** Statements that put sequences at their positions. */
  public static List<String> positions(Dialect dialect, Map<String, SequenceState> states) {
    List<String> statements = new ArrayList<>();
    states.forEach((name, state) ->
        statements.add(
            dialect == Dialect.H2 ? h2Position(name, state) : postgresPosition(name, state)));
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

  private static String h2Position(String name, SequenceState state) {
    Matcher identity = H2_IDENTITY.matcher(name);
    Long next = state.next();
    if (identity.matches()) {
      return "ALTER TABLE "
          + identity.group(1)
          + " ALTER COLUMN "
          + identity.group(2)
          + (next == null ? " SET EXHAUSTED" : " RESTART WITH " + next);
    }
    return "ALTER SEQUENCE " + name + (next == null ? " EXHAUSTED" : " RESTART WITH " + next);
  }

  /** All foreign keys and triggers. */
  public List<Suspension> suspensions() throws SQLException {
    List<Suspension> all = new ArrayList<>();
    if (postgres) {
      // With this path the catalogue's functions qualify every name.
      connection.run("SAVEPOINT lockstep_export; SET LOCAL search_path = pg_catalog");
      PostgresCatalog.each(
          connection.jdbc(),
          POSTGRES_SUSPENSIONS,
          row -> all.add(new Suspension(row.getString(1), row.getString(2))));
      connection.run("ROLLBACK TO lockstep_export; RELEASE lockstep_export");
    } else {
      for (Schema schema :
          H2Control.sessionOf(connection.jdbc()).getDatabase().getAllSchemasNoMeta()) {
        for (Constraint constraint : schema.getAllConstraints()) {
          if (constraint instanceof ConstraintReferential key) {
            String drop = " DROP CONSTRAINT " + key.getSQL(HasSQL.DEFAULT_SQL_FLAGS);
            all.add(
                new Suspension(
                    "ALTER TABLE " + H2Catalog.name(key.getTable()) + drop,
                    key.getCreateSQLWithoutIndexes()));
          }
        }
      }
    }
    all.sort(Comparator.comparing(Suspension::suspend));
    return all;
  }

  /** Starts to read a table, and returns its name with its column list. */
  public String open(TableInfo table) throws SQLException {
    List<String> names = table.stored().stream().map(c -> Dialect.quoted(c.name())).toList();
    String list = "(" + String.join(", ", names) + ")";
    String order = "";
    if (table.primaryKey().isEmpty() && !names.isEmpty()) {
      List<String> keys = new ArrayList<>(names);
      table.stored().stream()
          .filter(column -> H2_TIES.contains(column.typeName()))
          .forEach(column -> keys.add("CAST(" + Dialect.quoted(column.name()) + " AS VARCHAR)"));
      order =
          " ORDER BY "
              + (postgres ? "ROW" + list + "::text COLLATE \"C\"" : String.join(", ", keys));
    }
    rows = connection.openCursor(connection.engine().select(table) + order);
    columns = names.size();
    return table.qualified() + (postgres && names.isEmpty() ? "" : " " + list);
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
    StringJoiner text = postgres ? new StringJoiner("\t") : new StringJoiner(", ", "(", ")");
    for (int i = 1; i <= columns; i++) {
      text.add(
          postgres
              ? copyText(row.getString(i))
              : ((JdbcResultSet) row).getInternal(i).getSQL(HasSQL.NO_CASTS));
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
