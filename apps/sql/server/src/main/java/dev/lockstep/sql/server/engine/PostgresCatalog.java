package dev.lockstep.sql.server.engine;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads PostgreSQL's catalogue, and finds what in it a replicated database cannot have. */
@NullMarked
final class PostgresCatalog {
  private static final String OURS = PostgresEngine.OURS;

  /** The application's relations, with the name that {@link DatabaseSchema#name} gives them. */
  static final String RELATIONS =
      """
      WITH r AS NOT MATERIALIZED (
        SELECT c.oid, c.relname, c.relkind, c.relforcerowsecurity,
            '"' || replace(n.nspname, '"', '""') || '"."' || replace(c.relname, '"', '""') || '"' AS name
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE\
      """
          + OURS
          + ") ";

  private static final String EXPRESSIONS =
      RELATIONS
          + """
          SELECT r.name, a.attname, coalesce(pg_get_expr(d.adbin, d.adrelid), t.typdefault, ''),
              CASE WHEN a.attidentity <> '' THEN (
                SELECT s.name FROM pg_depend p JOIN r s ON s.oid = p.objid
                WHERE p.classid = 'pg_class'::regclass AND p.deptype = 'i' AND s.relkind = 'S'
                    AND p.refclassid = 'pg_class'::regclass AND p.refobjid = r.oid
                    AND p.refobjsubid = a.attnum)
              ELSE (
                SELECT min(s.name) FROM pg_depend p JOIN r s ON s.oid = p.refobjid
                WHERE p.classid = 'pg_attrdef'::regclass AND p.objid = d.oid AND s.relkind = 'S'
                    AND p.refclassid = 'pg_class'::regclass
                    AND pg_get_expr(d.adbin, d.adrelid)
                        = format('nextval(%L::regclass)', s.oid::regclass)) END,
              r.oid AS relation
          FROM r JOIN pg_attribute a ON a.attrelid = r.oid JOIN pg_type t ON t.oid = a.atttypid
              LEFT JOIN pg_attrdef d ON d.adrelid = r.oid AND d.adnum = a.attnum
          WHERE r.relkind IN ('r', 'p', 'v') AND a.attnum > 0 AND NOT a.attisdropped
              AND a.attgenerated = ''
              AND (d.oid IS NOT NULL OR a.attidentity <> '' OR t.typdefault IS NOT NULL)
          ORDER BY a.attnum\
          """;

  private static final String UNIQUE_COLUMNS =
      RELATIONS
          + """
          SELECT r.name, a.attname, r.oid AS relation
          FROM r JOIN pg_index i ON i.indrelid = r.oid JOIN pg_attribute a ON a.attrelid = r.oid
          WHERE (i.indisunique OR i.indisexclusion) AND a.attnum > 0
              AND (a.attnum = ANY (i.indkey) OR i.indexprs IS NOT NULL OR i.indpred IS NOT NULL
                  OR EXISTS (SELECT FROM pg_attribute g WHERE g.attrelid = r.oid
                      AND g.attnum = ANY (i.indkey) AND g.attgenerated <> ''))\
          """;

  private static final String REFERENCES =
      RELATIONS
          + """
          SELECT r.name,
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = k.conrelid
                  AND attnum = ANY (k.conkey) ORDER BY array_position(k.conkey, attnum)),
              p.name,
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = k.confrelid
                  AND attnum = ANY (k.confkey) ORDER BY array_position(k.confkey, attnum)),
              k.confupdtype IN ('c', 'n', 'd') OR k.confdeltype IN ('c', 'n', 'd'), k.condeferrable,
              ARRAY(SELECT CASE WHEN c.atttypid <> f.atttypid AND t.typname IN ('bpchar', 'text')
                    THEN '::pg_catalog.' || t.typname ELSE '' END
                  || CASE WHEN c.attcollation <> f.attcollation AND l.oid IS NOT NULL
                    THEN ' COLLATE ' || l.collnamespace::regnamespace || '.' || quote_ident(l.collname)
                    ELSE '' END
                FROM unnest(k.conkey, k.confkey, k.conpfeqop) WITH ORDINALITY u (child, parent, op, n)
                JOIN pg_attribute c ON c.attrelid = k.conrelid AND c.attnum = u.child
                LEFT JOIN pg_attribute f ON f.attrelid = k.confrelid AND f.attnum = u.parent
                LEFT JOIN pg_operator o ON o.oid = u.op
                LEFT JOIN pg_type t ON t.oid = o.oprright AND t.typnamespace = 'pg_catalog'::regnamespace
                LEFT JOIN pg_collation l ON l.oid = f.attcollation ORDER BY u.n),
              r.oid AS relation
          FROM pg_constraint k JOIN r ON r.oid = k.conrelid LEFT JOIN r p ON p.oid = k.confrelid
          WHERE k.conparentid = 0 AND (k.contype = 'f' OR k.contype IN ('p', 'u') AND k.condeferrable)\
          """;

  private static final String PARENTS =
      RELATIONS
          + """
          SELECT r.name, p.name, r.oid AS relation
          FROM pg_inherits i JOIN r ON r.oid = i.inhrelid JOIN r p ON p.oid = i.inhparent
          WHERE r.relkind IN ('r', 'p')\
          """;

  private static final String TRIGGERS =
      RELATIONS
          + "SELECT r.name, p.proname, r.oid AS relation FROM pg_trigger t JOIN r ON r.oid = t.tgrelid"
          + " JOIN pg_proc p ON p.oid = t.tgfoid WHERE NOT t.tgisinternal AND t.tgname <> '"
          + EngineControl.OWN_SCHEMA
          + "'";

  private static final String VIEWS =
      RELATIONS + "SELECT relname, pg_get_viewdef(oid), oid AS relation FROM r WHERE relkind = 'v'";

  private static final String FUNCTIONS =
      """
      SELECT p.proname, CASE WHEN p.prokind = 'a' THEN (
          SELECT aggtransfn::text || '() + ' || aggfinalfn::text || '()'
          FROM pg_aggregate WHERE aggfnoid = p.oid)
        WHEN p.prosrc = '' THEN regexp_replace(pg_get_functiondef(p.oid), '^[^(]*', '')
        ELSE coalesce(pg_get_expr(p.proargdefaults, 0) || '; ', '') || p.prosrc END,
        0::oid AS relation
      FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
      WHERE (p.prokind = 'a'
          OR p.prolang <> (SELECT oid FROM pg_language WHERE lanname = 'internal')) AND\
      """
          + OURS;

  /**
   * Each row is the reason for a refusal. Constraints and columns must be of a listed kind, and a
   * property of a constraint that version 15 lacks must have a listed value. The offset makes the
   * planner begin at the relations.
   */
  private static final String FORBIDDEN =
      RELATIONS
          + """
          SELECT 'row security that applies to the owner would hide rows of ' || name
              || ' from checkpoints', oid AS relation FROM r WHERE relforcerowsecurity
          UNION ALL
          SELECT 'trigger ' || t.tgname || ' would fire again when recorded rows are applied;'
              || ' use a plain trigger, not a REPLICA, ALWAYS or CONSTRAINT trigger', t.tgrelid
          FROM pg_trigger t
          WHERE t.tgenabled IN ('R', 'A') OR NOT t.tgisinternal AND t.tgconstraint <> 0
          UNION ALL
          SELECT 'constraint ' || k.conname || ' is not supported: an exclusion constraint must not'
              || ' be DEFERRABLE, only a foreign key may be NOT VALID, and none may be NOT ENFORCED'
              || ' or have a PERIOD or WITHOUT OVERLAPS', k.conrelid
          FROM pg_constraint k
          WHERE k.oid >= 16384 AND NOT (
            (k.contype IN ('f', 't') OR k.contype IN ('c', 'n', 'p', 'u') AND k.convalidated
              OR k.contype = 'x' AND NOT k.condeferrable)
            AND jsonb_contained(to_jsonb(k) - '{oid, conname, connamespace, contype, condeferrable, condeferred, convalidated,
              conrelid, contypid, conindid, conparentid, confrelid, confupdtype, confdeltype, confmatchtype,
              conislocal, coninhcount, connoinherit, conkey, confkey, conpfeqop, conppeqop, conffeqop,
              confdelsetcols, conexclop, conbin}'::text[], '{"conenforced": true, "conperiod": false}'))
          UNION ALL
          SELECT 'column ' || a.attname || ' is generated in a way that is not supported', r.oid
          FROM r JOIN pg_attribute a ON a.attrelid = r.oid
          WHERE a.attgenerated NOT IN ('', 's', 'v') OR a.attidentity NOT IN ('', 'a', 'd')
          UNION ALL
          SELECT pg_describe_object(d.classid, d.objid, 0) || ' calls '
              || (SELECT proname FROM pg_proc WHERE oid = d.refobjid)
              || ', so stored rows might not load from a checkpoint later; constraints, indexes and'
              || ' generated columns can use built-in functions that depend only on the row', o.relation
          FROM (SELECT 'pg_constraint'::regclass::oid, oid, conrelid FROM pg_constraint
              UNION ALL SELECT 'pg_class'::regclass::oid, indexrelid, indrelid FROM pg_index
              UNION ALL SELECT 'pg_class'::regclass::oid, partrelid, partrelid FROM pg_partitioned_table
              UNION ALL SELECT 'pg_attrdef'::regclass::oid, f.oid, adrelid FROM pg_attrdef f
                  WHERE (SELECT attgenerated FROM pg_attribute WHERE attrelid = adrelid AND attnum = adnum) <> ''
              ) o (class, id, relation),
              LATERAL (SELECT * FROM pg_depend WHERE classid = o.class AND objid = o.id OFFSET 0) d
          WHERE d.refclassid = 'pg_proc'::regclass AND d.refobjid >= 16384 AND d.deptype = 'n'
          UNION ALL
          SELECT 'function ' || p.proname || ' may set search_path, but no other setting', 0::oid
          FROM pg_proc p, unnest(p.proconfig) setting
          WHERE p.oid >= 16384 AND setting NOT LIKE 'search\\_path=%'
            AND p.pronamespace::regnamespace::text <> '@'\
          """
              .replace("@", EngineControl.OWN_SCHEMA);

  private static final String WITHOUT_COLUMNS =
      RELATIONS
          + """
          SELECT name, oid AS relation FROM r WHERE relkind = 'r' AND NOT EXISTS (
              SELECT FROM pg_attribute
              WHERE attrelid = r.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '')\
          """;

  private static final String UNRECORDED =
      RELATIONS
          + "SELECT r.name, t.oid IS NULL, r.oid AS relation FROM r LEFT JOIN pg_trigger t ON t.tgrelid = r.oid AND t.tgname = '"
          + EngineControl.OWN_SCHEMA
          + "' WHERE r.relkind = 'r' AND t.tgenabled IS DISTINCT FROM 'O'";

  private static final String KINDS =
      RELATIONS
          + "SELECT relkind, name, relname, oid AS relation FROM r WHERE relkind IN ('S', 'p', 'v')";

  private static final String SEQUENCES =
      RELATIONS
          + "SELECT r.name, s.seqincrement, s.seqmin, s.seqmax, s.seqcycle, r.oid AS relation, pg_relation_filenode(r.oid) FROM pg_sequence s JOIN r ON r.oid = s.seqrelid";

  /** As the collation C sorts. */
  static final Comparator<String> BY_BYTES =
      (one, other) ->
          Arrays.compareUnsigned(
              one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));

  private record Relation(char kind, String qualified, String name) {}

  private record Sequence(long oid, long file, String name, SequenceState bounds) {}

  private PostgresCatalog() {}

  interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  static void each(Connection connection, String query, RowReader reader) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query);
        ResultSet row = statement.executeQuery()) {
      while (row.next()) {
        reader.read(row);
      }
    }
  }

  static DatabaseSchema schema(Connection connection, CatalogRows rows) throws SQLException {
    DatabaseSchema schema = DatabaseSchema.empty();
    schema
        .expressions()
        .addAll(
            rows.all(
                connection,
                EXPRESSIONS,
                row ->
                    new DatabaseSchema.Expression(
                        row.getString(1), row.getString(2), row.getString(3), row.getString(4))));
    schema.expressions().sort(Comparator.comparing(DatabaseSchema.Expression::table, BY_BYTES));
    schema
        .references()
        .addAll(
            rows.all(
                connection,
                REFERENCES,
                row ->
                    new DatabaseSchema.Reference(
                        row.getString(1),
                        texts(row, 2),
                        row.getString(3),
                        texts(row, 4),
                        row.getBoolean(5),
                        row.getBoolean(6),
                        texts(row, 7))));
    pairs(connection, rows, UNIQUE_COLUMNS, schema.uniqueColumns());
    pairs(connection, rows, PARENTS, schema.parents());
    pairs(connection, rows, TRIGGERS, schema.triggers());
    pairs(connection, rows, VIEWS, schema.routines());
    schema.views().addAll(schema.routines().keySet());
    pairs(connection, rows, FUNCTIONS, schema.routines());
    relations(connection, rows, 'S').forEach(each -> schema.sequences().add(each.name));
    return schema;
  }

  private static List<String> texts(ResultSet row, int column) throws SQLException {
    return List.of((String[]) row.getArray(column).getArray());
  }

  private static void pairs(
      Connection connection, CatalogRows rows, String query, Map<String, Set<String>> into)
      throws SQLException {
    rows.all(connection, query, row -> Map.entry(row.getString(1), row.getString(2)))
        .forEach(pair -> DatabaseSchema.put(into, pair.getKey(), pair.getValue()));
  }

  private static Stream<Relation> relations(Connection connection, CatalogRows rows, char kind)
      throws SQLException {
    return rows
        .all(
            connection,
            KINDS,
            row -> new Relation(row.getString(1).charAt(0), row.getString(2), row.getString(3)))
        .stream()
        .filter(each -> each.kind == kind);
  }

  /** The qualified names of the partitioned tables (p) or the views (v). */
  static Set<String> names(Connection connection, CatalogRows rows, char kind) throws SQLException {
    return relations(connection, rows, kind).map(Relation::qualified).collect(Collectors.toSet());
  }

  /** The tables whose recording trigger is missing (true) or disabled (false). */
  static Map<String, Boolean> unrecorded(Connection connection, CatalogRows rows)
      throws SQLException {
    Map<String, Boolean> tables = new TreeMap<>();
    rows.eachChanged(
        connection, UNRECORDED, row -> tables.put(row.getString(1), row.getBoolean(2)));
    return tables;
  }

  /** The reasons why the schema is not accepted. */
  static Set<String> forbidden(Connection connection) throws SQLException {
    Set<String> reasons = new TreeSet<>();
    each(connection, FORBIDDEN, row -> reasons.add(row.getString(1)));
    return reasons;
  }

  /** A renamed label of an enum can make stored rows violate a condition on its text. */
  static void recheckRows(Connection connection, CatalogRows rows, Predicate<String> tables)
      throws SQLException {
    rows.eachChanged(
        connection,
        RELATIONS
            + "SELECT r.name, k.conname, pg_get_expr(k.conbin, k.conrelid), r.oid AS relation FROM pg_constraint k JOIN r ON r.oid = k.conrelid WHERE k.contype = 'c' ORDER BY 1, 2",
        check -> {
          if (!tables.test(check.getString(1))) {
            return;
          }
          try (Statement statement = connection.createStatement();
              ResultSet broken =
                  statement.executeQuery(
                      "SELECT FROM ONLY "
                          + check.getString(1)
                          + " WHERE NOT ("
                          + check.getString(3)
                          + ") LIMIT 1")) {
            if (broken.next()) {
              throw new SQLException(
                  "rows of "
                      + check.getString(1)
                      + " would violate constraint "
                      + check.getString(2)
                      + " and could not be loaded from a checkpoint; change the constraint first",
                  "0A000");
            }
          }
        });
  }

  /**
   * Fails if a checkpoint of the database, as this connection sees it, would lose something.
   *
   * @param tolerated reasons of {@link #forbidden} that do not count
   */
  static void check(Connection connection, CatalogRows rows, Set<String> tolerated)
      throws SQLException {
    Set<String> reasons = new TreeSet<>();
    rows.eachChanged(connection, FORBIDDEN, row -> reasons.add(row.getString(1)));
    for (String reason : reasons) {
      if (!tolerated.contains(reason)) {
        throw new SQLException(reason, "0A000");
      }
    }
    rows.eachChanged(
        connection,
        WITHOUT_COLUMNS,
        table ->
            each(
                connection,
                "SELECT FROM " + table.getString(1) + " LIMIT 1",
                row -> {
                  throw new SQLException(
                      "table "
                          + table.getString(1)
                          + " would have rows but no columns; delete its rows first",
                      "0A000");
                }));
  }

  /** See {@link EngineControl#sequences}. */
  static Map<String, SequenceState> sequences(
      Connection connection, CatalogRows rows, Map<String, SequenceState> before)
      throws SQLException {
    Map<String, SequenceState> all = new TreeMap<>();
    Map<String, SequenceState> unread = new TreeMap<>();
    for (Sequence each : rows.all(connection, SEQUENCES, PostgresCatalog::sequence)) {
      SequenceState known = rows.mayHaveChanged(each.oid) ? null : before.get(each.name);
      if (known == null) {
        unread.put(each.name, each.bounds);
      } else {
        all.put(each.name, known);
      }
    }
    all.putAll(positions(connection, unread));
    return all;
  }

  static Map<Long, String> sequencesByFile(Connection connection, CatalogRows rows)
      throws SQLException {
    return rows.all(connection, SEQUENCES, PostgresCatalog::sequence).stream()
        .collect(Collectors.toMap(Sequence::file, Sequence::name));
  }

  private static Sequence sequence(ResultSet row) throws SQLException {
    return new Sequence(
        row.getLong(6),
        row.getLong(7),
        row.getString(1),
        new SequenceState(
            row.getLong(3),
            false,
            row.getLong(2),
            row.getLong(3),
            row.getLong(4),
            row.getBoolean(5)));
  }

  /** Only the sequence itself shows a position that has not been drawn yet. */
  static Map<String, SequenceState> positions(
      Connection connection, Map<String, SequenceState> sequences) throws SQLException {
    Map<String, SequenceState> now = new TreeMap<>();
    if (sequences.isEmpty()) {
      return now;
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          sequences.keySet().stream()
              .map(name -> "SELECT last_value, is_called FROM " + name)
              .collect(Collectors.joining("; ")));
      for (Map.Entry<String, SequenceState> each : sequences.entrySet()) {
        try (ResultSet row = statement.getResultSet()) {
          row.next();
          now.put(each.getKey(), each.getValue().at(row.getLong(1), row.getBoolean(2)));
        }
        statement.getMoreResults();
      }
    }
    return now;
  }

  static void position(Connection connection, Map<String, SequenceState> sequences)
      throws SQLException {
    if (sequences.isEmpty()) {
      return;
    }
    try (PreparedStatement statement =
        connection.prepareStatement(
            "SELECT pg_catalog.setval(n::regclass, v, c) FROM ROWS FROM (pg_catalog.unnest(?::text[]), pg_catalog.unnest(?::int8[]), pg_catalog.unnest(?::bool[])) s (n, v, c)")) {
      Collection<SequenceState> states = sequences.values();
      statement.setObject(1, sequences.keySet().toArray(new String[0]));
      statement.setObject(2, states.stream().mapToLong(SequenceState::value).toArray());
      statement.setObject(3, states.stream().map(SequenceState::called).toArray(Boolean[]::new));
      statement.execute();
    }
  }
}
