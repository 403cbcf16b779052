package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Recognises and rewrites queries that read nothing but the system catalogues. */
@NullMarked
final class CatalogQueries {
  private static final Set<String> AFTER_TABLES =
      Set.of(
          "WHERE",
          "GROUP",
          "HAVING",
          "WINDOW",
          "ORDER",
          "LIMIT",
          "OFFSET",
          "FETCH",
          "UNION",
          "INTERSECT",
          "EXCEPT",
          "SELECT");

  private static final Pattern CATALOG_FUNCTION =
      Pattern.compile("PG_GET_\\w+|(OBJ|COL)_DESCRIPTION|FORMAT_TYPE");

  /** Stands for {@code pg_partition_ancestors}, which is volatile and so is refused. */
  private static final String ANCESTORS =
      """
      unnest(ARRAY(WITH RECURSIVE ancestors(ancestor, distance) AS (
        SELECT k.oid, 1 FROM pg_catalog.pg_class k
        WHERE k.oid = (%s)::regclass AND (k.relispartition OR k.relkind IN ('p', 'I'))
        UNION ALL SELECT inhparent, distance + 1 FROM pg_catalog.pg_inherits, ancestors WHERE inhrelid = ancestor)
      SELECT ancestor::regclass FROM ancestors ORDER BY distance))\
      """;

  /**
   * For the catalogues that list Lockstep's own objects, what holds the name of their schema or
   * trigger.
   */
  private static final Map<String, String> OWNERS =
      Map.ofEntries(
          Map.entry("pg_namespace", "nspname"),
          Map.entry("pg_class", "relnamespace::regnamespace"),
          Map.entry("pg_proc", "pronamespace::regnamespace"),
          Map.entry("pg_trigger", "tgname"),
          Map.entry("pg_tables", "schemaname"),
          Map.entry("pg_stat_user_tables", "schemaname"),
          Map.entry("pg_statio_user_tables", "schemaname"),
          Map.entry("schemata", "schema_name"),
          Map.entry("tables", "table_schema"),
          Map.entry("columns", "table_schema"),
          Map.entry("routines", "routine_schema"),
          Map.entry("triggers", "trigger_name"));

  private static final Pattern NO_ALIAS =
      Pattern.compile("ON|USING|JOIN|INNER|LEFT|RIGHT|FULL|CROSS|NATURAL|FOR|[,)]");

  private CatalogQueries() {}

  /** The engine searches these catalogues before any schema, so their names mean nothing else. */
  static boolean isOne(Sql sql, Set<String> catalogues) throws SQLException {
    if (!sql.has(0, "SELECT") && !sql.has(0, "WITH") && !sql.has(0, "(")) {
      return false;
    }
    List<Integer> tables = tables(sql);
    for (int at : tables) {
      if (!(sql.has(at + 1, ".")
          ? sql.value(at).matches("pg_catalog|information_schema")
          : catalogues.contains(sql.value(at)))) {
        return false;
      }
    }
    return !Verbs.writes(sql)
        && !Verbs.needsSession(sql)
        && (!tables.isEmpty()
            || IntStream.range(0, sql.size())
                .anyMatch(
                    at -> sql.has(at + 1, "(") && CATALOG_FUNCTION.matcher(sql.word(at)).matches())
            || IntStream.range(0, sql.size())
                .anyMatch(at ->
                    sql.word(at).startsWith("REG")
                        && (sql.has(at + 1, ": : OID")
                            || sql.has(at + 1, ": : PG_CATALOG . OID"))));
  }

  /** Where the names of the tables begin that a query reads. */
  private static List<Integer> tables(Sql sql) throws SQLException {
    Set<String> defined = new HashSet<>();
    List<Integer> tables = new ArrayList<>();
    // For each open parenthesis: whether a comma there separates tables.
    Deque<Boolean> listsTables = new ArrayDeque<>(List.of(false));
    boolean isTable = false;
    for (int at = 0; at < sql.size(); at++) {
      String word = sql.word(at);
      boolean isName =
          (sql.is(at, Sql.Kind.WORD) || sql.is(at, Sql.Kind.NAME))
              && !sql.has(at + 1, "(")
              && !Set.of("SELECT", "LATERAL", "VALUES", "WITH").contains(word);
      if (isTable && isName && !defined.contains(sql.value(at))) {
        tables.add(at);
      } else if (sql.has(at + 1, "AS (")
          || (sql.word(at - 1).matches("WITH|RECURSIVE|,")
              && sql.has(at + 1, "(")
              && sql.has(sql.closing(at + 1) + 1, "AS ("))) {
        defined.add(sql.value(at));
      }
      boolean isFrom = word.equals("FROM") && !sql.has(at - 1, "DISTINCT");
      if (word.equals("(")) {
        listsTables.push(false);
      } else if (word.equals(")") && listsTables.size() > 1) {
        listsTables.pop();
      } else if (isFrom || AFTER_TABLES.contains(word)) {
        listsTables.pop();
        listsTables.push(isFrom);
      }
      isTable =
          isFrom
              || word.equals("JOIN")
              || (word.equals("TABLE") && !sql.has(at - 1, "AS"))
              || (word.equals(",") && listsTables.getFirst())
              || (isTable && word.equals("("));
    }
    return tables;
  }

  private static boolean groupsByOid(Sql sql) {
    return IntStream.range(0, sql.size())
        .anyMatch(at -> sql.has(at, "GROUP BY") && sql.part(at, sql.size()).contains("OID"));
  }

  /** A subquery has no key to group by and no system columns, so such queries stay as they are. */
  private static Sql withoutOwnObjects(Sql given) throws SQLException {
    Sql sql = given;
    List<Integer> tables =
        groupsByOid(given) || given.contains("TABLEOID") || given.contains("XMIN")
            ? List.of()
            : tables(given);
    for (int i = tables.size() - 1; i >= 0; i--) {
      int first = tables.get(i);
      int last = sql.has(first + 1, ".") ? first + 2 : first;
      String owner = OWNERS.get(sql.value(last));
      String name = sql.value(last);
      boolean needsAlias =
          last + 1 == sql.size()
              || AFTER_TABLES.contains(sql.word(last + 1))
              || NO_ALIAS.matcher(sql.word(last + 1)).matches();
      if (owner != null
          && !given.text().toLowerCase(Locale.ROOT).replace("\"", "").contains("." + name + ".")) {
        String condition =
            "%s <> '%s'%s"
                .formatted(owner, Catalog.OWN_NAME, owner.contains("::") ? "::regnamespace" : "");
        sql =
            sql.replacing(
                first,
                last + 1,
                "(SELECT * FROM %s WHERE %s) %s"
                    .formatted(
                        sql.part(first, last + 1).text(), condition, needsAlias ? name : ""));
      }
    }
    return sql;
  }

  /** Replaces the front's OIDs by names, and what the group refuses by an equivalent. */
  static Sql forGroup(Sql given, OwnOids oids) throws SQLException {
    Sql sql = withoutOwnObjects(given);
    for (int at = sql.size() - 1; at >= 0; at--) {
      Optional<String> named =
          sql.is(at, Sql.Kind.NUMBER) || sql.is(at, Sql.Kind.STRING)
              ? oids.expression(sql.value(at))
              : Optional.empty();
      if (named.isPresent()) {
        sql = sql.replacing(at, at + 1, named.get());
      } else if (sql.has(at, "PG_TABLE_SIZE (") && sql.contains("PG_SIZE_PRETTY (")) {
        // For people's eyes, as in psql's lists. Each replica has another size.
        int start = sql.startOfName(at);
        sql = sql.replacing(start, sql.closing(at + 1) + 1, "NULL::int8");
        at = start;
      } else if (sql.has(at, "PG_PARTITION_ANCESTORS (")) {
        int start = sql.startOfName(at);
        int end = sql.closing(at + 1);
        boolean needsAlias =
            !sql.has(start - 1, "SELECT") && !sql.has(end + 1, "WITH") && !sql.has(end + 1, "AS");
        sql =
            sql.replacing(
                start,
                end + 1,
                ANCESTORS.formatted(sql.part(at + 2, end).text())
                    + (needsAlias ? " AS ancestors(relid)" : ""));
        at = start;
      }
    }
    return sql;
  }
}
