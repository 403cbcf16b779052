package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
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
      SELECT ancestor::regclass FROM ancestors ORDER BY distance))""";

  private CatalogQueries() {}

  static boolean isOne(Sql sql) throws SQLException {
    if (!sql.has(0, "SELECT") && !sql.has(0, "WITH")) {
      return false;
    }
    Set<String> defined = new HashSet<>();
    boolean readsCatalog = false;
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
        if (!sql.value(at).matches("pg_\\w+|information_schema")) {
          return false;
        }
        readsCatalog = true;
      } else if (isName && sql.has(at + 1, "AS (")) {
        defined.add(sql.value(at));
      } else if (word.equals("TABLE")) {
        return false;
      }
      readsCatalog |= sql.has(at + 1, "(") && CATALOG_FUNCTION.matcher(word).matches();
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
              || (word.equals(",") && listsTables.getFirst())
              || (isTable && word.equals("("));
    }
    return !Verbs.writes(sql)
        && (readsCatalog || sql.contains("REGCLASS : : OID") || sql.contains("REGTYPE : : OID"));
  }

  /** Replaces the front's OIDs by names, and what the group refuses by an equivalent. */
  static Sql forGroup(Sql given, OwnOids oids) throws SQLException {
    Sql sql = given;
    for (int at = sql.size() - 1; at >= 0; at--) {
      Optional<String> named =
          sql.is(at, Sql.Kind.NUMBER) || sql.is(at, Sql.Kind.STRING)
              ? oids.expression(sql.value(at))
              : Optional.empty();
      if (named.isPresent()) {
        sql = sql.replacing(at, at + 1, named.get());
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
