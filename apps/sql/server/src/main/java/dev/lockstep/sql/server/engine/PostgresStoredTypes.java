package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The composite types and enums of which tables store values. PostgreSQL changes their attributes
 * and labels without checking those rows, but it does check them when a checkpoint is loaded.
 */
@NullMarked
final class PostgresStoredTypes {
  /**
   * For each table: its OID, its name, and a text for each composite type and each label within its
   * columns. Its own row type counts if a constraint or an index uses the whole row.
   */
  private static final String SHAPES =
      PostgresCatalog.RELATIONS
          + """
          SELECT r.oid AS relation, r.name, shapes FROM r, LATERAL (
            WITH RECURSIVE uses (type) AS (
              SELECT atttypid FROM pg_attribute WHERE attrelid = r.oid AND atttypid >= 16384
              UNION SELECT reltype FROM pg_class WHERE oid = r.oid AND (
                EXISTS (SELECT FROM pg_constraint WHERE conrelid = r.oid AND conbin::text ~ ':varattno 0 ')
                OR EXISTS (SELECT FROM pg_index WHERE indrelid = r.oid AND concat(indexprs, indpred) ~ ':varattno 0 '))
              UNION SELECT part FROM uses, LATERAL (
                  SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END FROM pg_type WHERE oid = type
                  UNION ALL SELECT rngsubtype FROM pg_range g
                    WHERE type IN (rngtypid, (to_jsonb(g) ->> 'rngmultitypid')::oid)
                  UNION ALL SELECT atttypid FROM pg_type t JOIN pg_attribute ON attrelid = typrelid
                    WHERE t.oid = type AND attnum > 0) parts (part)
                WHERE part >= 16384)
            SELECT array_agg(shape) AS shapes FROM (
              SELECT e.oid || ' ' || enumlabel FROM uses JOIN pg_enum e ON enumtypid = type
              UNION ALL SELECT type || ' ' || ARRAY(
                  SELECT attname FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0
                  ORDER BY attnum)::text
                FROM uses JOIN pg_type t ON t.oid = type WHERE typrelid <> 0) found (shape)) used
          WHERE r.relkind = 'r' AND shapes IS NOT NULL\
          """;

  /**
   * What a load demands of one table: a description, and a statement that finds a violation.
   * REINDEX also renews the hashes and expressions that an index keeps, as a load would.
   */
  private static final String DEMANDS =
      """
      WITH compound AS (
        SELECT a.* FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid
        WHERE attrelid = @ AND t.oid >= 16384 AND typtype <> 'e'),
      conditions (demand, holds) AS (
        SELECT 'the type of column ' || attname, format('%I::text::%s::text = %1$I::text',
          attname, format_type(atttypid, atttypmod)) FROM compound
        UNION ALL SELECT 'the expression of column ' || attname,
            format('(%s)::%s::text IS NOT DISTINCT FROM %I::text',
              pg_get_expr(adbin, adrelid), format_type(atttypid, atttypmod), attname)
          FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
          WHERE adrelid = @ AND attgenerated <> ''
        UNION ALL SELECT 'constraint ' || conname, pg_get_expr(conbin, conrelid)
          FROM pg_constraint WHERE conrelid = @ AND contype = 'c'
        UNION ALL SELECT 'the bounds of their partition', pg_get_partition_constraintdef(@))
      SELECT demand, format('SELECT FROM ONLY %s WHERE NOT (%s) LIMIT 1', @::regclass, holds)
        FROM conditions WHERE holds IS NOT NULL
      UNION ALL SELECT 'index ' || indexrelid::regclass, 'REINDEX INDEX ' || indexrelid::regclass
        FROM pg_index WHERE indrelid = @ AND (concat(indexprs, indpred) <> ''
          OR EXISTS (SELECT FROM compound WHERE attnum = ANY (indkey)))
      ORDER BY 1\
      """;

  private record Table(String name, Set<String> shapes) {}

  private final Map<Long, Table> tables = new HashMap<>();

  /** Reads the schema as it is now. The search path must have only the catalogue. */
  PostgresStoredTypes(Connection connection, CatalogRows rows) throws SQLException {
    rows.all(
            connection,
            SHAPES,
            row ->
                Map.entry(
                    row.getLong(1),
                    new Table(row.getString(2), Set.of((String[]) row.getArray(3).getArray()))))
        .forEach(each -> tables.put(each.getKey(), each.getValue()));
  }

  /** A text for each composite type and each label that a table stores. */
  Set<String> shapesOf(long table) {
    Table found = tables.get(table);
    return found == null ? Set.of() : found.shapes;
  }

  /** Refuses a schema change made since then if it has left rows that would not load. */
  void recheckChanged(Connection connection, CatalogRows rows) throws SQLException {
    if (tables.isEmpty()) {
      return;
    }
    // By name, so that all replicas give the same reason.
    Map<String, Long> changed = new TreeMap<>();
    new PostgresStoredTypes(connection, rows)
        .tables.forEach((oid, now) -> {
          if (!now.shapes.containsAll(tables.getOrDefault(oid, now).shapes)) {
            changed.put(now.name, oid);
          }
        });
    for (Map.Entry<String, Long> table : changed.entrySet()) {
      // Rows that open transactions have written would be read as other values.
      try (Statement statement = connection.createStatement()) {
        statement.execute("LOCK TABLE ONLY " + table.getKey() + " IN SHARE MODE");
      }
      recheck(connection, table.getKey(), table.getValue());
    }
  }

  private static void recheck(Connection connection, String table, long oid) throws SQLException {
    PostgresCatalog.each(
        connection,
        DEMANDS.replace("@", oid + "::oid"),
        row -> {
          if (findsViolation(connection, row.getString(2))) {
            throw new SQLException(
                "rows of "
                    + table
                    + " would violate "
                    + row.getString(1)
                    + " and could not be loaded from a checkpoint; change them or the table first",
                "0A000");
          }
        });
  }

  /** Whether a statement returns a row or fails at one, which may depend on their order. */
  private static boolean findsViolation(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return false;
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next();
      }
    } catch (SQLException e) {
      if (String.valueOf(e.getSQLState()).matches("2[23].*")) {
        return true;
      }
      throw e;
    }
  }
}
