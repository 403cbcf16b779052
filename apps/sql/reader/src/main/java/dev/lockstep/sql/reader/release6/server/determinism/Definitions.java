package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.server.determinism.FunctionPolicy.Action;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What may be defined. */
public final class Definitions {
  private Definitions() {}

  private static final Set<String> KINDS =
      Set.of(
          "TABLE",
          "INDEX",
          "UNIQUE",
          "VIEW",
          "SCHEMA",
          "SEQUENCE",
          "DOMAIN",
          "TYPE",
          "OR",
          "CACHED",
          "MEMORY",
          "PRIMARY",
          "COLUMN",
          "ON",
          "CONSTRAINT",
          "NULLS");

  /** Where the query begins that fills a new table; behind the end if there is none. */
  public static int queryAt(List<Token> tokens) {
    boolean makes = tokens.get(0).is("CREATE");
    boolean table = false;
    for (int i = 1; makes && i + 1 < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.depth() > 0) {
        continue;
      }
      table |= token.is("TABLE");
      Token next = tokens.get(i + 1);
      if (table
          && token.is("AS")
          && (Stream.of("SELECT", "WITH", "VALUES", "TABLE").anyMatch(next::is)
              || next.isSymbol("("))) {
        return i + 1;
      }
      makes = table || !token.is("VIEW");
    }
    return tokens.size();
  }

  /** Whether a definition makes a table of a query. */
  public static boolean hasQuery(String sql) throws RefusedSql {
    List<Token> tokens = Lexer.tokens(sql);
    return !tokens.isEmpty() && queryAt(tokens) < tokens.size();
  }

  /**
   * A definition as it is repeated before rows are loaded: a table that was filled by a query is
   * made empty.
   */
  public static String withoutRows(String sql) throws RefusedSql {
    List<Token> tokens = Lexer.lenient(sql);
    if (queryAt(tokens) == tokens.size()) {
      return sql;
    }
    return sql.substring(0, tokens.get(dataAt(tokens) - 1).end()) + " WITH NO DATA";
  }

  /**
   * Where {@code WITH [NO] DATA} follows the query of a new table; behind the end if it does not.
   */
  public static int dataAt(List<Token> tokens) {
    int size = tokens.size();
    int with = tokens.get(size - 2).is("NO") ? size - 3 : size - 2;
    return tokens.get(size - 1).is("DATA") && tokens.get(with).is("WITH") ? with : size;
  }

  public static void check(List<Token> tokens, Dialect dialect, String schema) throws RefusedSql {
    String first = tokens.get(0).upper();
    String second = tokens.size() > 1 ? tokens.get(1).upper() : "";
    if (first.equals("TRUNCATE")) {
      return;
    }
    if (!KINDS.contains(second)) {
      throw new RefusedSql(
          "0A000",
          first
              + " "
              + second
              + " is not possible in a replicated database: tables, indexes, views, schemas,"
              + " sequences, domains and types can be defined. What runs code, belongs to one"
              + " session, or is about users cannot");
    }
    if (second.equals("OR")
        && !(tokens.size() > 3 && tokens.get(2).is("REPLACE") && tokens.get(3).is("VIEW"))) {
      throw new RefusedSql("0A000", "only a view can be replaced");
    }
    checkAllRowsAreChecked(tokens);
    checkNothingIsHidden(tokens);
    boolean adds = false;
    boolean query = false;
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      Texts.check(token, dialect);
      SystemTables.check(token);
      if (token.is("ADD") && first.equals("ALTER")) {
        adds = true;
      } else if (token.is("SELECT")) {
        query = true;
      } else if (token.is("CONCURRENTLY")) {
        throw new RefusedSql("0A000", "an index is made at once, without CONCURRENTLY");
      } else if (token.is("ENGINE") || token.is("SERVER") || token.is("LINKED")) {
        throw new RefusedSql("0A000", "replicas reach nothing but their own database");
      }
      boolean numbers =
          adds
              && (token.is("IDENTITY")
                  || token.is("SERIAL")
                  || token.is("BIGSERIAL")
                  || token.is("AUTO_INCREMENT"));
      if (numbers && !tokens.get(1).is("SEQUENCE")) {
        throw new RefusedSql(
            "0A000",
            "rows that are there would be numbered in another order on each replica; add a plain"
                + " column, number the rows with UPDATE, and make it an identity then");
      }
      Rewriter.Found found = Rewriter.findOrNull(tokens, i, dialect, schema);
      if (found == null) {
        continue;
      }
      // Only defaults of tables' columns are given their values by an INSERT.
      boolean isDefault =
          isDefault(tokens, i) && !second.equals("DOMAIN") && !second.equals("VIEW");
      Action action = found.policy().action();
      boolean drawn =
          action != Action.REFUSE
              && action != Action.NEEDS_ORDER
              && action != Action.REFUSE_IN_CHANGES;
      if (action == Action.NEEDS_ORDER && query) {
        throw new RefusedSql(
            "0A000", token.text() + " is not possible in a definition; fill the table by INSERT");
      }
      if (action == Action.REFUSE || drawn && !isDefault) {
        throw new RefusedSql(
            "0A000",
            token.text()
                + " gives another value on each replica, and is possible in a definition only as"
                + " the default of a column");
      }
      if (drawn && adds && !tokens.get(1).is("SEQUENCE")) {
        throw new RefusedSql(
            "0A000",
            "rows that are there would get another value of "
                + token.text()
                + " on each replica; add the column without the default, and set it then");
      }
      i = found.last();
    }
  }

  /** A checkpoint could not be loaded whose rows break a condition of their table. */
  static void checkAllRowsAreChecked(List<Token> tokens) throws RefusedSql {
    boolean checks = false;
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      checks |= token.is("CHECK");
      if (checks
          && token.depth() == 0
          && (token.is("NOCHECK") || token.is("VALID") && tokens.get(i - 1).is("NOT"))) {
        throw new RefusedSql(
            "0A000",
            "a CHECK holds for all rows; mend those that break it, and add it without exception");
      }
    }
  }

  /** Refuses what would later happen where no statement says so. */
  static void checkNothingIsHidden(List<Token> tokens) throws RefusedSql {
    boolean isView = tokens.get(1).is("VIEW") || tokens.get(1).is("OR");
    for (int i = 2; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (isView && Grammar.locks(tokens, i)) {
        throw new RefusedSql("0A000", "a view locks no rows; say FOR UPDATE where it is read");
      }
      if (!isView && token.depth() > 0 && (token.is("SELECT") || token.is("TABLE"))) {
        throw new RefusedSql(
            "0A000", "a condition or a value of a column has no query; use a foreign key");
      }
      boolean byKey =
          tokens.get(i - 1).is("SET")
              && token.is("DEFAULT")
              && tokens.get(Math.max(0, i - 3)).is("ON");
      if (byKey
          || token.is("NULL") && tokens.get(i - 1).is("ON") && tokens.get(i - 2).is("DEFAULT")) {
        throw new RefusedSql(
            "0A000",
            "a default is taken by an INSERT that leaves its column out, and not ON NULL or by a"
                + " foreign key; use SET NULL or CASCADE there");
      }
    }
  }

  /** Whether it is part of a default: nothing but opened parentheses and casts before it. */
  private static boolean isDefault(List<Token> tokens, int at) {
    for (int i = at - 1; i > 0; i--) {
      Token token = tokens.get(i);
      if (token.is("DEFAULT")) {
        return true;
      }
      if (!token.isSymbol("(")) {
        return false;
      }
    }
    return false;
  }
}
