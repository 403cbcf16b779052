package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What queries of the catalogue give for one state of the schema. After a definition that has
 * changed only relations which it has locked, only their rows are read again.
 *
 * <p>Each query has a column {@code relation}, with the OID of the relation that its row describes,
 * or else 0. In a union that must have the type oid everywhere, or PostgreSQL reads all rows.
 */
@NullMarked
final class CatalogRows {
  /**
   * In place of a relation: another object may have changed with one, because it uses its row type.
   * A new table can also take the name of an array type, which begins with an underscore.
   */
  private static final long UNKNOWN = 0;

  /** The text of a view can change with the columns of its tables. */
  private static final String CHANGED =
      """
      WITH locked AS (
        SELECT DISTINCT relation FROM pg_locks WHERE pid = pg_backend_pid() AND relation >= 16384
          AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock')),
      changed AS (
        SELECT relation FROM locked
        UNION SELECT indrelid FROM locked JOIN pg_index ON indexrelid = relation
        UNION SELECT ev_class FROM locked
          JOIN pg_depend d ON refclassid = 'pg_class'::regclass AND refobjid = relation
          JOIN pg_rewrite w ON classid = 'pg_rewrite'::regclass AND w.oid = d.objid)
      SELECT relation FROM changed
      UNION SELECT 0 FROM changed JOIN pg_class c ON c.oid = relation WHERE left(relname, 1) = '_'
      UNION SELECT 0 FROM changed JOIN pg_class c ON c.oid = relation JOIN pg_type t ON t.oid = c.reltype
        JOIN pg_depend ON refclassid = 'pg_type'::regclass AND refobjid = ANY (ARRAY[t.oid, typarray]) AND deptype = 'n'\
      """;

  /** Makes a value of a row. */
  interface Mapper<T> {
    T map(ResultSet row) throws SQLException;
  }

  /** By query and relation. */
  final Map<String, Map<Long, List<Object>>> known = new ConcurrentHashMap<>();

  private final Map<String, Map<Long, List<Object>>> earlier;

  /** Null if anything may have changed. */
  private final @Nullable Set<Long> changed;

  /** Of a schema of which nothing is known. */
  CatalogRows() {
    this(Map.of(), null);
  }

  private CatalogRows(Map<String, Map<Long, List<Object>>> earlier, @Nullable Set<Long> changed) {
    this.earlier = earlier;
    this.changed = changed;
  }

  /**
   * Those after a definition that is {@linkplain EngineControl.Change#isLocal local}, in the
   * transaction that has made it. The search path must have only the catalogue.
   */
  CatalogRows after(Connection connection) throws SQLException {
    Set<Long> relations = new HashSet<>();
    CatalogPlans.each(connection, CHANGED, "", row -> relations.add(row.getLong(1)));
    return relations.contains(UNKNOWN)
        ? new CatalogRows()
        : new CatalogRows(Map.copyOf(known), relations);
  }

  /** Whether they follow a local definition. */
  boolean isPartial() {
    return changed != null;
  }

  boolean mayHaveChanged(long relation) {
    return changed == null || changed.contains(relation);
  }

  /**
   * The values of all rows. Those of one relation have the order of the query, and the relations
   * have none.
   */
  @SuppressWarnings("unchecked") // a query has one mapper
  <T> List<T> all(Connection connection, String query, Mapper<T> mapper) throws SQLException {
    if (!known.containsKey(query)) {
      Map<Long, List<Object>> rows = new LinkedHashMap<>(earlier.getOrDefault(query, Map.of()));
      rows.keySet().removeIf(this::mayHaveChanged);
      PostgresCatalog.RowReader reader =
          row ->
              rows.computeIfAbsent(row.getLong("relation"), any -> new ArrayList<>())
                  .add(mapper.map(row));
      if (earlier.containsKey(query)) {
        eachChanged(connection, query, reader);
      } else {
        PostgresCatalog.each(connection, query, reader);
      }
      known.put(query, rows);
    }
    return (List<T>)
        known.getOrDefault(query, Map.of()).values().stream().flatMap(List::stream).toList();
  }

  /** Reads the rows of the relations that may have changed, and keeps nothing. */
  void eachChanged(Connection connection, String query, PostgresCatalog.RowReader reader)
      throws SQLException {
    if (changed == null) {
      PostgresCatalog.each(connection, query, reader);
      return;
    }
    CatalogPlans.each(
        connection,
        "SELECT * FROM (" + query + ") q WHERE relation = ANY ($1::oid[])",
        changed.stream().map(String::valueOf).collect(Collectors.joining(",", "('{", "}')")),
        reader);
  }
}
