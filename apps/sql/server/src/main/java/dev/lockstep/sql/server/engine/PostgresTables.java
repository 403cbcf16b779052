package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reads the tables of a database. */
@NullMarked
final class PostgresTables {
  private static final String COLUMNS =
      """
      SELECT n.nspname, c.relname, a.attname, format_type(a.atttypid, a.atttypmod),
          pg_get_expr(d.adbin, d.adrelid), a.attidentity, a.attgenerated,  c.oid AS relation
      FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid
          JOIN pg_namespace n ON n.oid = c.relnamespace
          LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
      WHERE c.relkind IN ('r', 'p') AND a.attnum > 0 AND NOT a.attisdropped AND\
      """
          + PostgresEngine.OURS
          + "ORDER BY a.attnum";

  private static final String KEYS =
      """
      SELECT n.nspname, c.relname, a.attname, c.oid AS relation
      FROM pg_index i JOIN pg_class c ON c.oid = i.indrelid
          JOIN pg_namespace n ON n.oid = c.relnamespace
          JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY(i.indkey)
      WHERE i.indisprimary AND array_position(i.indkey::int2[], a.attnum) < i.indnkeyatts AND\
      """
          + PostgresEngine.OURS
          + "ORDER BY array_position(i.indkey::int2[], a.attnum)";

  private record Name(String schema, String table) {}

  private PostgresTables() {}

  /** See {@link Engine#tables}. */
  static List<TableInfo> read(Connection connection, CatalogRows rows) throws SQLException {
    Map<Name, List<String>> keys = byTable(connection, rows, KEYS, row -> row.getString(3));
    return byTable(connection, rows, COLUMNS, PostgresTables::column).entrySet().stream()
        .map(each ->
            new TableInfo(
                each.getKey().schema,
                each.getKey().table,
                each.getValue(),
                keys.getOrDefault(each.getKey(), List.of())))
        .sorted(
            Comparator.comparing(TableInfo::schema, PostgresCatalog.BY_BYTES)
                .thenComparing(TableInfo::name, PostgresCatalog.BY_BYTES))
        .toList();
  }

  private static <T> Map<Name, List<T>> byTable(
      Connection connection, CatalogRows rows, String query, CatalogRows.Mapper<T> mapper)
      throws SQLException {
    return rows
        .all(
            connection,
            query,
            row -> Map.entry(new Name(row.getString(1), row.getString(2)), mapper.map(row)))
        .stream()
        .collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
  }

  private static TableInfo.Column column(ResultSet row) throws SQLException {
    String identity = row.getString(6);
    boolean computed = !row.getString(7).isEmpty();
    String expression = computed ? null : row.getString(5);
    boolean serial = expression != null && expression.startsWith("nextval(");
    return new TableInfo.Column(
        row.getString(3),
        row.getString(4),
        serial ? null : expression,
        !identity.isEmpty() || serial,
        identity.equals("a"),
        computed);
  }
}
