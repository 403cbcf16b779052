package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlParameter;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/** A transaction's part of {@link PostgresControl}. One thread at a time. */
@NullMarked
public final class PostgresTransactionControl {

  /**
   * What statements wrote.
   *
   * @param checksum of the rows, whatever their order
   * @param tables the qualified names of those that were written
   * @param hasRows false if they exceed the limit
   */
  public record Recording(long checksum, RowChanges changes, Set<String> tables, boolean hasRows) {}

  private static final String WRITTEN = EngineControl.OWN_SCHEMA + ".written";

  private static final String NAMED =
      " FROM "
          + WRITTEN
          + " w JOIN pg_catalog.pg_class c ON c.oid = w.relation JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace";

  private static final String TOTALS =
      "SELECT coalesce(sum(octet_length(content) + "
          + RowChanges.ROW_OVERHEAD_BYTES
          + "), 0),"
          + " coalesce(sum(sign * hashtextextended(c.relname || content, 0)::numeric), 0)"
          + NAMED;

  /** Keeps the driver from reusing a parsed statement, for which the server would send no tree. */
  private static final AtomicLong RESOLVED = new AtomicLong();

  private final JdbcConnection connection;
  private final PostgresControl control;

  PostgresTransactionControl(JdbcConnection connection, PostgresControl control) {
    this.connection = connection;
    this.control = control;
  }

  static String context(long timeMicros, long seed) {
    // The seed alone has 48 random bits, so UUIDs would repeat after millions of transactions.
    return "SET LOCAL lockstep.time = '%s'; SET LOCAL lockstep.seed = '%2$s'; SET LOCAL lockstep.statement_seed = '%2$s'; SET LOCAL lockstep.ticks = 0"
        .formatted(Instant.EPOCH.plus(timeMicros, ChronoUnit.MICROS), timeMicros + " " + seed);
  }

  public TableReader reader(TableInfo table) {
    return new TableReader(connection, table, control.placedByOid());
  }

  /** Moves sequences. All transactions see that at once, so callers take turns. */
  public void position(Map<String, SequenceState> sequences) throws SQLException {
    PostgresCatalog.position(connection.jdbc(), sequences);
  }

  /** Where the given sequences stand now. */
  public Map<String, SequenceState> positions(Map<String, SequenceState> sequences)
      throws SQLException {
    return PostgresCatalog.positions(connection.jdbc(), sequences);
  }

  /**
   * Takes the rows that statements have noted in Lockstep's table, if they have at most so many
   * bytes.
   */
  public Recording stopRecording(int bytesMax) throws SQLException {
    long[] totals = new long[2];
    PostgresCatalog.each(
        connection.jdbc(),
        TOTALS,
        row -> {
          totals[0] = row.getLong(1);
          totals[1] = row.getBigDecimal(2).longValue();
        });
    boolean hasRows = totals[0] <= bytesMax;
    RowChanges changes = new RowChanges();
    if (hasRows) {
      readWritten(changes::count);
    }
    Set<String> tables = hasRows ? changes.tables() : writtenTables();
    forgetWritten();
    return new Recording(totals[1], changes, tables, hasRows);
  }

  void forgetWritten() throws SQLException {
    connection.runPrepared("DELETE FROM " + WRITTEN + "; SET LOCAL lockstep.recording = 'off'");
  }

  private Set<String> writtenTables() throws SQLException {
    Set<String> tables = new HashSet<>();
    PostgresCatalog.each(
        connection.jdbc(),
        "SELECT DISTINCT n.nspname, c.relname" + NAMED,
        row -> tables.add(DatabaseSchema.name(row.getString(1), row.getString(2))));
    return tables;
  }

  void readWritten(RowSink sink) throws SQLException {
    connection.forEachRow(
        "SELECT n.nspname, c.relname, sign, content" + NAMED,
        row ->
            count(
                control,
                sink,
                DatabaseSchema.name((String) row[0], (String) row[1]),
                (String) row[3],
                Integer.parseInt((String) row[2])));
  }

  /** Notes a row that was added to a table (1) or removed from it (-1). */
  static void count(PostgresControl control, RowSink changes, String name, String text, int sign)
      throws SQLException {
    TableInfo table = control.layout().tables().get(name);
    if (table == null || table.stored().isEmpty()) {
      throw new SQLException(
          "table " + name + " needs a column that is not generated before it can have rows",
          "0A000");
    }
    Object[] fields = storedFields(table, text);
    TableInfo whole = control.layout().tables().get(control.placedByOid().getOrDefault(name, ""));
    if (whole != null) {
      changes.count(
          whole.qualified(),
          ResultHash.encoded(
              RowWriter.project(
                  table, fields, whole.stored().stream().map(TableInfo.Column::name).toList())),
          sign);
    } else {
      changes.count(name, ResultHash.encoded(fields), sign);
    }
  }

  /** Takes apart the text of a row, such as {@code (1,,"a b")}, whose second field is null. */
  static Object[] storedFields(TableInfo table, String text) {
    List<@Nullable String> fields = new ArrayList<>();
    int at = 1;
    for (TableInfo.Column column : table.columns()) {
      String field;
      if (text.charAt(at) == '"') {
        StringBuilder unquoted = new StringBuilder();
        for (at++; text.charAt(at) != '"' || text.charAt(at + 1) == '"'; at++) {
          at += text.charAt(at) == '"' || text.charAt(at) == '\\' ? 1 : 0;
          unquoted.append(text.charAt(at));
        }
        at++;
        field = unquoted.toString();
      } else {
        int end = text.indexOf(',', at);
        field = text.substring(at, end < 0 ? text.length() - 1 : end);
        at += field.length();
        field = field.isEmpty() ? null : field;
      }
      if (!column.computed()) {
        fields.add(field);
      }
      at++;
    }
    return fields.toArray();
  }

  /** What PostgreSQL makes of a statement with parameters of these types. Nothing is executed. */
  public Resolution resolve(String sql, List<SqlParameter> parameters) throws SQLException {
    connection.runPrepared(
        "SET LOCAL debug_pretty_print = off; SET LOCAL client_min_messages = log; SET LOCAL debug_print_rewritten = on");
    try (PreparedStatement statement =
        connection.jdbc().prepareStatement(sql + " /* " + RESOLVED.incrementAndGet() + " */")) {
      JdbcParameters.bindTypes(statement, parameters);
      statement.getParameterMetaData();
      for (SQLWarning each = statement.getWarnings(); each != null; each = each.getNextWarning()) {
        ServerErrorMessage told =
            each instanceof PSQLWarning own ? own.getServerErrorMessage() : null;
        String tree = told == null ? null : told.getDetail();
        if (tree != null && tree.startsWith("({QUERY")) {
          return control.hazards().resolve(tree);
        }
      }
    }
    throw new SQLException("the server does not send the parse tree of a statement", "58000");
  }

  /** Applies a session's settings, or with none the fixed ones. */
  public void useSettings(Map<String, String> settings) throws SQLException {
    PostgresSettings.apply(connection, settings);
  }

  /**
   * Makes functions read their literals again if they last ran under other settings.
   *
   * @param settings as {@link dev.lockstep.sql.message.SessionScope#comment} gives them
   */
  public void planFunctionsFor(String settings) throws SQLException {
    connection.discardPlansUnlessFor(settings);
  }
}
