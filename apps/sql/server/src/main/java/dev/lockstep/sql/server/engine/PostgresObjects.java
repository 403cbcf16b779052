package dev.lockstep.sql.server.engine;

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
          (SELECT reloptions FROM pg_class t WHERE t.oid = c.reltoastrelid),
          (SELECT sum(hashtextextended(part, 0)) FROM (
            SELECT 'a' || attnum || ' ' || xmin FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0
            UNION ALL SELECT 'd' || oid FROM pg_attrdef WHERE adrelid = c.oid
            UNION ALL SELECT 'h' || i::text FROM pg_inherits i WHERE inhrelid = c.oid
            UNION ALL SELECT 'p' FROM pg_partitioned_table WHERE partrelid = c.oid
            UNION ALL SELECT 's' || s::text FROM pg_sequence s WHERE seqrelid = c.oid
            UNION ALL SELECT 'r' || r::text FROM pg_rewrite r WHERE ev_class = c.oid
            UNION ALL SELECT 'i' || indisclustered || indisreplident || indisvalid FROM pg_index WHERE indexrelid = c.oid
            UNION ALL SELECT 'o' || d::text FROM pg_depend d WHERE classid = 'pg_class'::regclass AND objid = c.oid
          ) parts (part)))::text, o.oid AS relation
      FROM (SELECT oid FROM pg_class
            WHERE oid >= 16384 AND relnamespace <> 'pg_toast'::regnamespace AND relkind NOT IN ('i', 'I')) o
          JOIN pg_class c ON c.oid = ANY (o.oid || ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = o.oid))
      UNION ALL SELECT 'type ' || t.oid::regtype, t.oid || ' ' || t.xmin, c.oid
      FROM pg_class c JOIN pg_type t ON t.oid = ANY (ARRAY[reltype, (SELECT typarray FROM pg_type WHERE oid = reltype)])
      WHERE c.oid >= 16384 AND relnamespace <> 'pg_toast'::regnamespace
      UNION ALL SELECT 'type ' || t.oid::regtype,
        concat(t.oid, ' ', t.xmin, CASE t.typtype WHEN 'e' THEN
          ARRAY(SELECT e::text FROM pg_enum e WHERE enumtypid = t.oid ORDER BY enumsortorder) END), 0::oid
      FROM pg_type t LEFT JOIN pg_type element ON element.oid = t.typelem
      WHERE t.oid >= 16384 AND t.typrelid = 0 AND coalesce(element.typrelid, 0) = 0
      UNION ALL SELECT 'function ' || p.oid::regprocedure,
        concat(p::text, (SELECT a::text FROM pg_aggregate a WHERE aggfnoid = p.oid)), 0::oid
      FROM pg_proc p WHERE p.oid >= 16384
      UNION ALL SELECT 'constraint ' || conrelid::regclass || ' ' || contypid::regtype || ' ' || conname,
        oid || ' ' || xmin, conrelid
      FROM pg_constraint WHERE oid >= 16384
      UNION ALL SELECT 'trigger ' || tgrelid::regclass || ' ' || tgname, t::text, tgrelid
      FROM pg_trigger t WHERE NOT tgisinternal AND tgname <> '@'
      UNION ALL SELECT 'schema ' || nspname, n::text, 0::oid FROM pg_namespace n
      WHERE oid >= 16384 AND nspname NOT LIKE 'pg\\_%'
      UNION ALL SELECT 'comment ' || o.type || ' ' || o.identity, description, objoid
      FROM pg_description, pg_identify_object(classoid, objoid, objsubid) o
      WHERE objoid >= 16384 AND classoid = 'pg_class'::regclass\
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  /** {@code COMMENT} locks no relation for these. */
  private static final String OTHER_COMMENTS =
      """
      SELECT 'comment ' || o.type || ' ' || o.identity, description
      FROM pg_description, pg_identify_object(classoid, objoid, objsubid) o
      WHERE objoid >= 16384 AND classoid <> 'pg_class'::regclass
      UNION ALL SELECT 'comment database', description FROM pg_shdescription
      WHERE objoid = (SELECT oid FROM pg_database WHERE datname = current_database())\
      """;

  private PostgresObjects() {}

  /** The search path must have only the catalogue. */
  static Map<String, String> read(Connection connection, CatalogRows rows) throws SQLException {
    Map<String, String> objects = new HashMap<>();
    rows.all(connection, QUERY, row -> Map.entry(row.getString(1), row.getString(2)))
        .forEach(each -> objects.put(each.getKey(), each.getValue()));
    PostgresCatalog.each(
        connection, OTHER_COMMENTS, row -> objects.put(row.getString(1), row.getString(2)));
    return objects;
  }
}
