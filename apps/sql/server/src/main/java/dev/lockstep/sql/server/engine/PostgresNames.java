package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlColumn;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.postgresql.jdbc.PgResultSet;

/**
 * What the SQL rules need beside the {@link DatabaseSchema}.
 *
 * @param views their qualified names
 * @param sequences the same, by their files
 * @param types the application's, by OID
 * @param hasIntervals whether a column or a constraint involves an interval
 */
@NullMarked
record PostgresNames(
    Set<String> views,
    Map<Long, String> sequences,
    Map<Integer, Type> types,
    boolean hasIntervals) {
  static final PostgresNames NONE = new PostgresNames(Set.of(), Map.of(), Map.of(), false);

  record Type(String schema, String name) {}

  private static final String INTERVALS =
      """
      SELECT attrelid AS relation FROM pg_attribute WHERE attrelid >= 16384 AND atttypid IN (1186, 1187)
      UNION ALL SELECT 0::oid FROM pg_type WHERE typbasetype IN (1186, 1187)
      UNION ALL SELECT 0::oid FROM pg_range WHERE rngsubtype IN (1186, 1187)
      UNION ALL SELECT conrelid FROM pg_constraint WHERE conbin::text ~ 'type 118[67] '\
      """;

  private static final String TYPES =
      """
      SELECT t.oid::int4, nspname, typname, c.oid AS relation FROM pg_class c
        JOIN pg_type t ON t.oid = ANY (ARRAY[reltype, (SELECT typarray FROM pg_type WHERE oid = reltype)])
        JOIN pg_namespace n ON n.oid = typnamespace WHERE c.oid >= 16384
      UNION ALL SELECT t.oid::int4, nspname, t.typname, 0::oid FROM pg_type t
        JOIN pg_namespace n ON n.oid = t.typnamespace LEFT JOIN pg_type element ON element.oid = t.typelem
        WHERE t.oid >= 16384 AND t.typrelid = 0 AND coalesce(element.typrelid, 0) = 0\
      """;

  static PostgresNames read(Connection connection, CatalogRows rows) throws SQLException {
    Map<Integer, Type> types = new HashMap<>();
    rows.all(
            connection,
            TYPES,
            row -> Map.entry(row.getInt(1), new Type(row.getString(2), row.getString(3))))
        .forEach(each -> types.put(each.getKey(), each.getValue()));
    return new PostgresNames(
        PostgresCatalog.names(connection, rows, 'v'),
        PostgresCatalog.sequencesByFile(connection, rows),
        types,
        !rows.all(connection, INTERVALS, row -> true).isEmpty());
  }

  /**
   * The driver remembers a type's name from its first use, whatever has been renamed since.
   *
   * @param schema whose types have plain names, unlike all others
   */
  List<SqlColumn> ofResult(ResultSet results, List<SqlColumn> columns, String schema)
      throws SQLException {
    List<SqlColumn> named = new ArrayList<>();
    for (SqlColumn each : columns) {
      Type type = types.get(results.unwrap(PgResultSet.class).getColumnOID(named.size() + 1));
      named.add(
          type == null
              ? each
              : each.named(
                  each.label(),
                  type.schema.equals(schema)
                      ? type.name
                      : DatabaseSchema.name(type.schema, type.name)));
    }
    return named;
  }
}
