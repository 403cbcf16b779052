package dev.lockstep.sql.reader.release6.server.determinism;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A PostgreSQL statement with other literals that resolve to the same types. Statements that differ
 * only in their values have one shape, so the engine is asked once for all of them.
 *
 * @param hasTimeWords whether a literal may hold a word such as 'now'; those are kept
 */
@NullMarked
public record Shape(String sql, boolean hasTimeWords) {
  /** Behind these a literal is a whole operand. */
  private static final String[] BEFORE_VALUE = {
    "(", "[", ",", "=", "<", ">", "+", "-", "*", "/", "|", "LIKE", "ILIKE", "BETWEEN", "AND",
    "WHEN", "THEN", "ELSE"
  };

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}(\\.\\d+)?");

  static Shape of(Tokens tokens) throws RefusedSql {
    List<Tokens.Edit> edits = new ArrayList<>();
    boolean timeWords = false;
    for (int i = 0; i < tokens.size(); i++) {
      String text = tokens.get(i).text();
      if (tokens.is(i, Token.Kind.STRING)) {
        if (TimeWords.mayBeIn(tokens, i)) {
          timeWords = true;
        } else if (tokens.is(i - 1, BEFORE_VALUE)
            && !tokens.is(i + 1, "FROM")
            && "'$Ee".indexOf(text.charAt(0)) >= 0) {
          edits.add(tokens.replace(i, i, " NULL "));
        }
      } else if (tokens.is(i, Token.Kind.NUMBER)
          && tokens.is(i - 1, BEFORE_VALUE)
          && NUMBER.matcher(text).matches()) {
        edits.add(tokens.replace(i, i, text.contains(".") ? "1.0" : "1"));
      }
    }
    String sql = tokens.with(edits);
    return new Shape(tokens.is(0, "INSERT") ? withoutEqualRows(Tokens.of(sql)) : sql, timeWords);
  }

  private static String withoutEqualRows(Tokens tokens) {
    List<Tokens.Edit> edits = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    int before = tokens.find(0, tokens.size(), 0, "VALUES");
    while (tokens.is(before, "VALUES", ",") && tokens.is(before + 1, "(")) {
      int close = tokens.closing(before + 1);
      String row = tokens.text(before + 1, close + 1);
      if (!seen.add(row) && !row.contains("?")) {
        edits.add(tokens.replace(before, close, " "));
      }
      before = close + 1;
    }
    return tokens.with(edits);
  }
}
