package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.server.engine.BoundedTexts;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Puts functions that stop in time where H2's own would fill the memory. */
public final class Bounds {
  /** Types whose values are filled up to their length. */
  private static final Set<String> FILLED = Set.of("CHAR", "CHARACTER", "NCHAR", "BINARY");

  private Bounds() {}

  /**
   * The statement with {@link BoundedTexts} in it.
   *
   * @throws RefusedSql if a type fills values up to a length that is too much
   */
  public static String in(String sql, List<Token> tokens) throws RefusedSql {
    StringBuilder bounded = new StringBuilder();
    int copied = 0;
    for (int i = 0; i + 1 < tokens.size(); i++) {
      Token token = tokens.get(i);
      checkLength(tokens, i);
      String instead =
          token.isName() ? BoundedTexts.inPlaceOf(token.bare().toUpperCase(Locale.ROOT)) : null;
      if (instead != null && tokens.get(i + 1).isSymbol("(") && !isTable(tokens, i)) {
        bounded.append(sql, copied, token.begin()).append(instead);
        copied = token.end();
      }
    }
    return bounded.append(sql, copied, sql.length()).toString();
  }

  private static void checkLength(List<Token> tokens, int at) throws RefusedSql {
    if (!FILLED.contains(tokens.get(at).upper())
        || at + 3 >= tokens.size()
        || !tokens.get(at + 1).isSymbol("(")
        || tokens.get(at + 2).kind() != Token.Kind.NUMBER) {
      return;
    }
    // H2 also understands 2G and the like.
    String digits = tokens.get(at + 2).text();
    boolean fits =
        tokens.get(at + 3).isSymbol(")")
            && digits.matches("[0-9]{1,9}")
            && Integer.parseInt(digits) <= BoundedTexts.LENGTH_MAX;
    if (!fits) {
      throw new RefusedSql(
          "22001", "values are at most " + BoundedTexts.LENGTH_MAX + " characters long");
    }
  }

  /** Whether the name before a parenthesis is that of a table, and its columns follow. */
  static boolean isTable(List<Token> tokens, int at) {
    if (at == 0) {
      return true;
    }
    Token before = tokens.get(at - 1);
    boolean indexes =
        before.is("ON")
            && tokens.get(0).is("CREATE")
            && (tokens.get(1).is("INDEX") || tokens.get(1).is("UNIQUE"));
    return indexes
        || before.isSymbol(".")
        || before.is("INTO")
        || before.is("TABLE")
        || before.is("EXISTS")
        || before.is("REFERENCES")
        || before.is("VIEW")
        || before.is("WITH")
        || before.is("RECURSIVE");
  }
}
