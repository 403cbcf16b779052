package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that a checkpoint could hold and load each row. PostgreSQL can compute values that it does
 * not accept as input, so a row is read back from its text unless all its types are known to
 * survive that. Made for one state of the schema.
 */
@NullMarked
final class PostgresLoadability {
  static final String INSTALL =
      """
      CREATE OR REPLACE FUNCTION @.bounded(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$
      BEGIN
        IF octet_length($1) > 67200000 THEN
          RAISE program_limit_exceeded USING MESSAGE = 'a row may have 64 MiB as text, so that checkpoints can hold it; store the value in parts';
        ELSIF octet_length($1) > nullif(current_setting('lockstep.row_max', true), '')::bigint THEN
          RAISE out_of_memory;
        END IF;
        RETURN $1;
      END $$;
      CREATE OR REPLACE FUNCTION @.read_back(text, oid) RETURNS boolean STABLE LANGUAGE plpgsql AS $$
      BEGIN
        IF textin(record_out(record_in(textout($1), $2, -1))) <> $1 THEN
          RAISE 'it reads another value';
        END IF;
        RETURN true;
      EXCEPTION WHEN data_exception OR integrity_constraint_violation OR syntax_error OR program_limit_exceeded OR feature_not_supported OR raise_exception THEN
        RAISE feature_not_supported USING DETAIL = SQLERRM, MESSAGE = format(
          'PostgreSQL cannot read a row of %s back from its text, so no checkpoint could load it; correct the value', $2::regtype);
      END $$\
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  /** A timestamp with fewer digits can be rounded out of its range. */
  private static final String TABLES =
      PostgresCatalog.RELATIONS
          + """
          SELECT r.oid AS relation, r.name, c.reltype, doubtful IS NOT NULL,
            coalesce((SELECT tgnargs > 0 FROM pg_trigger WHERE tgrelid = r.oid AND tgname = '@'), false),
            concat_ws(' ', c.relfilenode, doubtful,
              ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = r.oid AND pg_column_size(attmissingval) > 100 ORDER BY 1),
              ARRAY(SELECT oid FROM pg_constraint WHERE contype = 'c'
                    AND conrelid = ANY (ARRAY[r.oid, CASE WHEN doubtful IS NOT NULL THEN 0::oid END]) ORDER BY 1))
          FROM r JOIN pg_class c USING (oid), LATERAL (
            SELECT string_agg(a.attnum || ':' || a.atttypid, ' ' ORDER BY a.attnum) AS doubtful
            FROM pg_attribute a
                WHERE a.attrelid = r.oid AND a.attnum > 0 AND NOT a.attisdropped
                  AND a.atttypid <> ALL (ARRAY(
                    SELECT unnest(ARRAY[oid, typarray]) FROM pg_type WHERE typtype = 'e' OR oid < 16384 AND typname IN (
                      'bool', 'int2', 'int4', 'int8', 'float4', 'float8', 'numeric', 'text', 'varchar', 'bpchar',
                      'bytea', 'uuid', 'date', 'time')))
                  AND NOT (a.atttypmod IN (-1, 6)
                    AND a.atttypid = ANY ('{timestamp, timestamp[], timestamptz, timestamptz[]}'::regtype[]::oid[]))) columns
          WHERE r.relkind = 'r'
          """
              .replace("@", EngineControl.OWN_SCHEMA);

  /** The shape changes with each definition that can make stored rows unloadable. */
  private record Table(long oid, String name, long type, boolean isDoubtful, String shape) {}

  private final Map<Long, Table> tables = new HashMap<>();

  PostgresLoadability(Connection connection, CatalogRows rows) throws SQLException {
    rows.all(
            connection,
            TABLES,
            row ->
                new Table(
                    row.getLong(1),
                    row.getString(2),
                    row.getLong(3),
                    row.getBoolean(4),
                    row.getString(6)))
        .forEach(table -> tables.put(table.oid, table));
  }

  /** Makes the trigger of a doubtful table check every row. Drops one that need not any more. */
  static void adjustTriggers(JdbcConnection connection, CatalogRows rows) throws SQLException {
    rows.eachChanged(
        connection.jdbc(),
        TABLES,
        table -> {
          boolean isDoubtful = table.getBoolean(4);
          if (isDoubtful != table.getBoolean(5)) {
            String create =
                "; CREATE TRIGGER %1$s AFTER INSERT OR UPDATE OR DELETE ON %2$s FOR EACH ROW EXECUTE FUNCTION %1$s.record('check')";
            connection.run(
                ("DROP TRIGGER IF EXISTS %1$s ON %2$s" + (isDoubtful ? create : ""))
                    .formatted(EngineControl.OWN_SCHEMA, table.getString(2)));
          }
        });
  }

  /** Refuses the definition that was made since, if a checkpoint would fail to hold its outcome. */
  void recheckChanged(JdbcConnection connection, CatalogRows rows) throws SQLException {
    PostgresCatalog.each(
        connection.jdbc(),
        "SELECT WHERE pg_my_temp_schema() <> 0",
        row -> {
          throw new SQLException(
              "temporary objects are not possible in a replicated database; use an ordinary schema",
              "0A000");
        });
    // By name, so that all replicas give the same reason.
    Map<String, Table> changed = new TreeMap<>();
    for (Table now : new PostgresLoadability(connection.jdbc(), rows).tables.values()) {
      Table before = tables.get(now.oid);
      if (before == null || !before.shape.equals(now.shape)) {
        changed.put(now.name, now);
      }
    }
    for (Table now : changed.values()) {
      String text = EngineControl.OWN_SCHEMA + ".bounded(ROW(t.*)::text)";
      connection.run(
          "SELECT count(%s) FROM ONLY %s t"
              .formatted(
                  now.isDoubtful
                      ? EngineControl.OWN_SCHEMA + ".read_back(" + text + ", " + now.type + ")"
                      : text,
                  now.name));
    }
    if (!changed.isEmpty()) {
      PostgresCatalog.recheckRows(connection.jdbc(), rows, changed::containsKey);
    }
  }
}
