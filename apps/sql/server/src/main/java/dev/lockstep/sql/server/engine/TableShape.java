package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * How this engine stores a table. Comparing two tells what a definition has done to its rows.
 *
 * @param files change when it is emptied or rewritten
 * @param numbers of its stored columns, in their order
 * @param types of the same
 * @param lastNumber the highest that any column has had
 * @param parts the labels and attributes of those types, which appear in the texts of values
 */
@NullMarked
public record TableShape(
    TableInfo table,
    long oid,
    Set<Long> files,
    List<Integer> numbers,
    List<Long> types,
    int lastNumber,
    Set<String> parts,
    boolean isUnlogged) {

  /** Values of varchar (1043) have the same texts as text (25). */
  private static final String COLUMNS =
      PostgresCatalog.RELATIONS
          + """
          SELECT r.oid AS relation, r.name, c.relnatts, c.relpersistence = 'u',
            coalesce(numbers, '{}'), coalesce(types, '{}')
          FROM r JOIN pg_class c USING (oid), LATERAL (
            SELECT array_agg(attnum::int ORDER BY attnum) AS numbers,
              array_agg(CASE atttypid WHEN 1043 THEN 25 ELSE atttypid::int8 END ORDER BY attnum) AS types
            FROM pg_attribute
            WHERE attrelid = r.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '') columns
          WHERE r.relkind IN ('r', 'p')\
          """;

  /** Never cached, because an operator's VACUUM FULL changes them too. */
  private static final String FILES =
      "SELECT oid, relfilenode FROM pg_class WHERE relkind = 'r' AND oid >= 16384";

  private record Columns(
      long oid,
      String name,
      int last,
      boolean isUnlogged,
      List<Integer> numbers,
      List<Long> types) {}

  /**
   * Of all tables, sorted by their qualified names. The search path must have only the catalogue.
   */
  static List<TableShape> read(
      Connection connection,
      CatalogRows rows,
      PostgresControl.Layout layout,
      PostgresStoredTypes storedTypes)
      throws SQLException {
    Map<Long, Long> fileOf = new HashMap<>();
    PostgresCatalog.each(connection, FILES, row -> fileOf.put(row.getLong(1), row.getLong(2)));
    List<Columns> all = rows.all(connection, COLUMNS, TableShape::columns);
    Map<String, Set<Long>> files = new HashMap<>();
    Map<String, Set<String>> parts = new HashMap<>();
    for (Columns each : all) {
      String holder = layout.placedByOid().getOrDefault(each.name, each.name);
      files.computeIfAbsent(holder, _ -> new HashSet<>()).add(fileOf.getOrDefault(each.oid, 0L));
      parts.computeIfAbsent(holder, _ -> new HashSet<>()).addAll(storedTypes.shapesOf(each.oid));
    }
    return all.stream()
        .filter(each -> layout.tables().containsKey(each.name))
        .sorted(Comparator.comparing(Columns::name))
        .map(each ->
            new TableShape(
                Objects.requireNonNull(layout.tables().get(each.name)),
                each.oid,
                files.getOrDefault(each.name, Set.of()),
                each.numbers,
                each.types,
                each.last,
                parts.getOrDefault(each.name, Set.of()),
                each.isUnlogged))
        .toList();
  }

  private static Columns columns(ResultSet row) throws SQLException {
    return new Columns(
        row.getLong(1),
        row.getString(2),
        row.getInt(3),
        row.getBoolean(4),
        List.of((Integer[]) row.getArray(5).getArray()),
        List.of((Long[]) row.getArray(6).getArray()));
  }

  /** The places of its key among the stored columns; none unless those identify a row. */
  public List<Integer> key() {
    List<String> stored = table.stored().stream().map(TableInfo.Column::name).toList();
    return stored.containsAll(table.primaryKey())
        ? table.primaryKey().stream().map(stored::indexOf).toList()
        : List.of();
  }

  /**
   * Whether it has the rows that it had before a definition, apart from added and dropped columns.
   */
  public boolean continues(TableShape before) {
    List<Integer> key = key().stream().map(numbers::get).toList();
    return files.equals(before.files)
        && parts.containsAll(before.parts)
        && key.equals(before.key().stream().map(before.numbers::get).toList())
        && (!key.isEmpty() || numbers.equals(before.numbers))
        && IntStream.range(0, numbers.size())
            .allMatch(i -> {
              int earlier = before.numbers.indexOf(numbers.get(i));
              return earlier < 0
                  ? numbers.get(i) > before.lastNumber
                  : types.get(i).equals(before.types.get(earlier));
            });
  }
}
