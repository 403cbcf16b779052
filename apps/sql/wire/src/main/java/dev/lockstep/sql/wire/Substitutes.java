package dev.lockstep.sql.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Definitions that the group refuses, but whose purpose other statements serve. The client gets a
 * notice.
 */
@NullMarked
final class Substitutes {
  private static final String QUERY_SUFFIX = "$query";
  private static final int NAME_BYTES_MAX = 63;

  private final Transactions transactions;
  private final Link link;
  private final Runner runner;

  Substitutes(Transactions transactions, Link link, Runner runner) {
    this.transactions = transactions;
    this.link = link;
    this.runner = runner;
  }

  /**
   * The statements of one message. If the first makes a temporary function and the last drops it,
   * it becomes an ordinary one, which nobody else sees before the commit.
   */
  static List<Sql> withoutTemporaryFunction(List<Sql> given) throws SQLException {
    if (given.size() < 2
        || !given.get(0).has(0, "CREATE OR REPLACE FUNCTION PG_TEMP .")
        || !given
            .get(given.size() - 1)
            .has(0, "DROP FUNCTION IF EXISTS PG_TEMP . " + given.get(0).word(6))) {
      return given;
    }
    String name = given.get(0).word(6);
    List<Sql> all = new ArrayList<>();
    for (Sql each : given) {
      // It must not replace a lasting function of that name.
      Sql sql = all.isEmpty() ? each.replacing(0, 3, "CREATE") : each;
      for (int at = sql.size() - 1; at >= 0; at--) {
        if (sql.has(at, "PG_TEMP . " + name)) {
          sql = sql.replacing(at, at + 3, sql.part(at + 2, at + 3).text());
        }
      }
      all.add(sql);
    }
    return all;
  }

  /** Null if the statement needs no substitute. */
  @Nullable Result run(Sql sql) throws IOException, SQLException {
    int index = sql.has(1, "UNIQUE") ? 2 : 1;
    if (sql.has(0, "ALTER")
        && sql.has(sql.size() - 3, "OWNER TO")
        && !sql.contains("RENAME")
        && !(sql.has(1, "TABLE") && sql.contains(","))) {
      notice("the owner stays the same, because a replicated database has one role");
    } else if (sql.has(0, "CREATE EXTENSION IF NOT EXISTS") && sql.value(5).equals("plpgsql")) {
      link.notice("NOTICE", "42710", "extension \"plpgsql\" already exists, skipping");
    } else if (sql.has(0, "COMMENT ON EXTENSION") && sql.value(3).equals("plpgsql")) {
      notice("the comment on plpgsql stays the same");
    } else if (sql.has(index, "INDEX CONCURRENTLY")) {
      if (transactions.status() != 'I') {
        throw Errors.of(
            "25001", Verbs.tag(sql) + " CONCURRENTLY cannot run inside a transaction block");
      }
      notice("CONCURRENTLY has no effect here; other statements wait");
      runner.run(sql.replacing(index, index + 2, "INDEX"));
    } else if (sql.contains("DETACH PARTITION") && sql.has(sql.size() - 1, "CONCURRENTLY")) {
      notice("CONCURRENTLY has no effect here; other statements wait");
      runner.run(sql.part(0, sql.size() - 1));
    } else if (sql.has(1, "MATERIALIZED VIEW") && !sql.has(0, "ALTER")) {
      transactions.beginImplicit();
      return materialized(sql);
    } else {
      return null;
    }
    return Result.of(Verbs.tag(sql));
  }

  private void notice(String text) throws IOException {
    link.notice("NOTICE", "00000", text);
  }

  /** No checkpoint could fill a real one with the rows of an earlier refresh. */
  private Result materialized(Sql sql) throws IOException, SQLException {
    int first =
        sql.has(3, "IF NOT EXISTS")
            ? 6
            : sql.has(3, "IF EXISTS") ? 5 : sql.has(3, "CONCURRENTLY") ? 4 : 3;
    int last = sql.has(first + 1, ".") ? first + 2 : first;
    String name = sql.value(last) + QUERY_SUFFIX;
    String table = sql.part(first, last + 1).text();
    String query = sql.part(first, last).text() + Sql.quoted(name);
    boolean staysEmpty = sql.has(sql.size() - 3, "WITH NO DATA");
    int end = sql.size() - (staysEmpty ? 3 : sql.has(sql.size() - 2, "WITH DATA") ? 2 : 0);
    String rest = sql.part(last + 1, Math.max(last + 1, end)).text();
    Result done = Result.of(sql.word(0) + " MATERIALIZED VIEW");
    if (name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
        || (!sql.has(0, "CREATE") && !rest.matches("(?i)|cascade|restrict"))) {
      throw Errors.unsupported(
          "name one materialized view at a time, with at most "
              + (NAME_BYTES_MAX - QUERY_SUFFIX.length())
              + " bytes");
    }
    boolean exists =
        !runner
            .runAll("SELECT 1 WHERE pg_catalog.to_regclass(" + Sql.literal(query) + ") IS NOT NULL")
            .rows()
            .isEmpty();
    if (sql.has(3, "IF") && exists == sql.has(0, "CREATE")) {
      return done;
    } else if (sql.has(0, "CREATE")) {
      notice(
          "the materialized view is kept as a table, which REFRESH fills from the view " + query);
      runner.runAll(
          "CREATE VIEW %s %s; CREATE TABLE %s AS SELECT * FROM %1$s WITH NO DATA"
              .formatted(query, rest, table));
    } else if (!exists) {
      throw Errors.of("42P01", "materialized view " + table + " does not exist");
    } else if (sql.has(0, "DROP")) {
      runner.runAll("DROP VIEW %s; DROP TABLE %s %s".formatted(query, table, rest));
      return done;
    } else {
      runner.runAll("DELETE FROM " + table);
    }
    if (staysEmpty) {
      return done;
    }
    String filled = runner.runAll("INSERT INTO %s SELECT * FROM %s".formatted(table, query)).tag();
    return sql.has(0, "CREATE") ? Result.of(filled.replace("INSERT 0", "SELECT")) : done;
  }
}
