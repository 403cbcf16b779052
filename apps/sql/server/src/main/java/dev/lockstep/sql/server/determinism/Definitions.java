package dev.lockstep.sql.server.determinism;

import java.util.List;
import java.util.stream.Stream;

/** What may be defined. */
public final class Definitions {
  private Definitions() {}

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

  /**
   * A definition as it is repeated before rows are loaded: a table that was filled by a query is
   * made empty.
   */
  public static String withoutRows(String sql) throws RefusedSql {
    List<Token> tokens = Lexer.tokens(sql);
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

  /** A checkpoint could not be loaded whose rows break a condition of their table. */
  static void checkAllRowsAreChecked(List<Token> tokens) throws RefusedSql {
    boolean checks = false;
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      checks |= token.is("CHECK");
      if (checks && token.depth() == 0 && token.is("VALID") && tokens.get(i - 1).is("NOT")) {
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
}
