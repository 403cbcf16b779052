package dev.lockstep.sql.reader.release6.server.engine;

import dev.lockstep.sql.reader.release6.message.SqlColumn;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.postgresql.jdbc.PgResultSet;

/**
 * What version 4 of the SQL rules needs beside the {@link DatabaseSchema}.
 *
 * @param views their qualified names
 * @param types the qualified names of the application's, by OID
 * @param hasIntervals whether a column or a constraint involves an interval
 */
@NullMarked
record PostgresNames(Set<String> views, Map<Integer, String> types, boolean hasIntervals) {
  static final PostgresNames NONE = new PostgresNames(Set.of(), Map.of(), false);

  private static final String INTERVALS =
      """
      SELECT WHERE EXISTS (SELECT FROM pg_attribute WHERE attrelid >= 16384 AND atttypid IN (1186, 1187))
        OR EXISTS (SELECT FROM pg_type WHERE typbasetype IN (1186, 1187))
        OR EXISTS (SELECT FROM pg_range WHERE rngsubtype IN (1186, 1187))
        OR EXISTS (SELECT FROM pg_constraint WHERE conbin::text ~ 'type 118[67] ')\
      """;

  static PostgresNames read(Connection connection) throws SQLException {
    Set<String> views = new HashSet<>();
    Map<Integer, String> types = new HashMap<>();
    AtomicBoolean intervals = new AtomicBoolean();
    PostgresCatalog.each(
        connection,
        PostgresCatalog.RELATIONS + "SELECT name FROM r WHERE relkind = 'v'",
        row -> views.add(row.getString(1)));
    PostgresCatalog.each(
        connection,
        "SELECT t.oid::int4, nspname, typname FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace WHERE t.oid >= 16384",
        row -> types.put(row.getInt(1), DatabaseSchema.name(row.getString(2), row.getString(3))));
    PostgresCatalog.each(connection, INTERVALS, row -> intervals.set(true));
    return new PostgresNames(views, types, intervals.get());
  }

  /** The driver remembers a type's name from its first use, whatever has been renamed since. */
  List<SqlColumn> ofResult(ResultSet results, List<SqlColumn> columns) throws SQLException {
    List<SqlColumn> named = new ArrayList<>();
    for (SqlColumn each : columns) {
      String type =
          types.getOrDefault(
              results.unwrap(PgResultSet.class).getColumnOID(named.size() + 1), each.typeName());
      named.add(
          new SqlColumn(
              each.label(),
              each.name(),
              each.schema(),
              each.table(),
              each.jdbcType(),
              type,
              each.className(),
              each.precision(),
              each.scale(),
              each.displaySize(),
              each.nullable(),
              each.autoIncrement(),
              each.signed(),
              each.caseSensitive()));
    }
    return named;
  }
}
