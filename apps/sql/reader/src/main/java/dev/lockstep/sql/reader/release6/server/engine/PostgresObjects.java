package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Lists the objects of a schema, each with a text that changes when its definition does. */
@NullMarked
final class PostgresObjects {

  /**
   * The xmin of a catalogue's row stands for all of its columns. Where the server also rewrites
   * rows by itself, or for a definition that changes nothing, the columns are named instead.
   * Objects with an OID in their name are left to those that they serve.
   */
  private static final String QUERY =
      """
      SELECT 'relation ' || c.oid::regclass,
        ROW(c.oid, reloftype, relowner, relam, reltablespace, relpersistence, relkind, relchecks,
          relrowsecurity, relforcerowsecurity, relreplident, relacl, reloptions, relpartbound,
          (SELECT reloptions FROM pg_class t WHERE t.oid = c.reltoastrelid), parts)::text
      FROM pg_class c LEFT JOIN (
        SELECT whole, sum(hashtextextended(part, 0)) AS parts FROM (
          SELECT attrelid, 'a' || attnum || ' ' || xmin FROM pg_attribute WHERE attrelid >= 16384 AND attnum > 0
          UNION ALL SELECT adrelid, 'd' || oid FROM pg_attrdef
          UNION ALL SELECT inhrelid, 'h' || i::text FROM pg_inherits i
          UNION ALL SELECT partrelid, 'p' || partrelid FROM pg_partitioned_table
          UNION ALL SELECT seqrelid, 's' || s::text FROM pg_sequence s
          UNION ALL SELECT ev_class, 'r' || r::text FROM pg_rewrite r WHERE oid >= 16384
          UNION ALL SELECT indexrelid, 'i' || indisclustered || indisreplident || indisvalid
            FROM pg_index WHERE indexrelid >= 16384
          UNION ALL SELECT objid, 'o' || d::text FROM pg_depend d
            WHERE classid = 'pg_class'::regclass AND objid >= 16384
        ) parts (whole, part) GROUP BY whole) parts ON whole = c.oid
      WHERE c.oid >= 16384 AND relnamespace <> 'pg_toast'::regnamespace
      UNION ALL SELECT 'type ' || t.oid::regtype,
        concat(t.oid, ' ', t.xmin, CASE typtype WHEN 'e' THEN
          ARRAY(SELECT e::text FROM pg_enum e WHERE enumtypid = t.oid ORDER BY enumsortorder) END)
      FROM pg_type t WHERE t.oid >= 16384 AND typnamespace <> 'pg_toast'::regnamespace
      UNION ALL SELECT 'function ' || p.oid::regprocedure,
        concat(p::text, (SELECT a::text FROM pg_aggregate a WHERE aggfnoid = p.oid))
      FROM pg_proc p WHERE p.oid >= 16384
      UNION ALL SELECT 'constraint ' || conrelid::regclass || ' ' || contypid::regtype || ' ' || conname,
        oid || ' ' || xmin
      FROM pg_constraint WHERE oid >= 16384
      UNION ALL SELECT 'trigger ' || tgrelid::regclass || ' ' || tgname, t::text
      FROM pg_trigger t WHERE NOT tgisinternal AND tgname <> '@'
      UNION ALL SELECT 'schema ' || nspname, n::text FROM pg_namespace n
      WHERE oid >= 16384 AND nspname NOT LIKE 'pg\\_%'
      UNION ALL SELECT 'comment ' || o.type || ' ' || o.identity, description
      FROM pg_description, pg_identify_object(classoid, objoid, objsubid) o WHERE objoid >= 16384
      UNION ALL SELECT 'comment database', description FROM pg_shdescription
      WHERE objoid = (SELECT oid FROM pg_database WHERE datname = current_database())\
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  private PostgresObjects() {}

  /** The search path must have only the catalogue. */
  static Map<String, String> read(Connection connection) throws SQLException {
    Map<String, String> objects = new HashMap<>();
    PostgresCatalog.each(connection, QUERY, row -> objects.put(row.getString(1), row.getString(2)));
    return objects;
  }
}
