package dev.lockstep.cli.sql.script;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Splits an {@code INSERT ... VALUES} that is too long for replicas into its rows, and passes long
 * values as parameters.
 */
@NullMarked
final class LargeInserts {
  /** A little less than the 1 MiB that replicas take. */
  private static final int STATEMENT_BYTES_MAX = 1_000_000;

  private static final int LITERAL_CHARACTERS_MAX = 1_000;

  private static final Pattern HEAD =
      DumpRules.statement(
          DumpRules.INSERT_INTO + "\\s*(?:OVERRIDING \\w+ VALUE )?VALUES\\s*(?=\\()");
  private static final Pattern NEXT_ROW = Pattern.compile("\\s*,\\s*(?=\\()");
  private static final Pattern LITERAL = Pattern.compile("(?i)(|X|U&)'((?:[^']++|'')*+)'");

  private static final Pattern UNICODE_ESCAPE =
      Pattern.compile("\\\\(?:\\\\|(\\p{XDigit}{4})|\\+(0\\p{XDigit}{5}|10\\p{XDigit}{4}))");

  /** One INSERT for each row; null if the statement is to be sent as it is. */
  @Nullable List<Insert> split(StatementSplitter.Statement statement) throws SQLException {
    String sql = statement.sql();
    boolean large =
        sql.length() > STATEMENT_BYTES_MAX / 3
            && sql.getBytes(StandardCharsets.UTF_8).length > STATEMENT_BYTES_MAX;
    Matcher head = HEAD.matcher(sql);
    if (!large || !head.lookingAt()) {
      return null;
    }
    int begin = head.end();
    List<Insert> rows = new ArrayList<>();
    Matcher next = NEXT_ROW.matcher(sql);
    long line = statement.line();
    int counted = 0;
    int at = begin;
    while (true) {
      line += sql.substring(counted, at).chars().filter(c -> c == '\n').count();
      counted = at;
      at = readRow(sql, at, line, rows);
      if (!next.region(at, sql.length()).lookingAt()) {
        break;
      }
      at = next.end();
    }
    String prefix = sql.substring(0, begin);
    String suffix = sql.substring(at);
    return suffix.isBlank() || suffix.strip().matches("(?is)ON\\s+CONFLICT\\b.*")
        ? rows.stream()
            .map(r -> new Insert(prefix + r.sql() + suffix, r.values(), r.line()))
            .toList()
        : null;
  }

  /** Adds the row that opens at a position, and returns the position after it. */
  private int readRow(String sql, int open, long line, List<Insert> rows) throws SQLException {
    List<String> texts = new ArrayList<>();
    List<@Nullable Object> values = new ArrayList<>();
    int at = open;
    do {
      int from = ++at;
      while (at < sql.length() && sql.charAt(at) != ',' && sql.charAt(at) != ')') {
        at = after(sql, at);
      }
      if (at == sql.length()) {
        throw new SQLException("a parenthesis is not closed", "42601");
      }
      String text = sql.substring(from, at).strip();
      Object value = text.length() > LITERAL_CHARACTERS_MAX ? literal(text) : null;
      texts.add(value == null ? text : "?");
      if (value != null) {
        values.add(value);
      }
    } while (sql.charAt(at) == ',');
    rows.add(new Insert("(" + String.join(", ", texts) + ")", values, line));
    return at + 1;
  }

  /** The position after the quote, the parentheses or the single character at a position. */
  private static int after(String sql, int from) {
    int depth = 0;
    int at = from;
    do {
      char c = sql.charAt(at);
      depth += c == '(' || c == '[' ? 1 : c == ')' || c == ']' ? -1 : 0;
      at = c == '\'' || c == '"' || c == '$' ? afterQuote(sql, at) : at + 1;
    } while (depth > 0 && at < sql.length());
    return at;
  }

  private static int afterQuote(String sql, int open) {
    String quote = sql.substring(open, open + 1);
    boolean inWord = open > 0 && StatementSplitter.isWordPart(sql.charAt(open - 1));
    if (quote.equals("$")) {
      Matcher dollars = StatementSplitter.DOLLAR_QUOTE.matcher(sql).region(open, sql.length());
      if (inWord || !dollars.lookingAt()) {
        return open + 1;
      }
      quote = dollars.group();
    }
    boolean escapes =
        open > 1
            && sql.regionMatches(true, open - 1, "E'", 0, 2)
            && !StatementSplitter.isWordPart(sql.charAt(open - 2));
    int at = open + quote.length();
    while (at < sql.length()) {
      if (escapes && (sql.charAt(at) == '\\' || sql.startsWith("''", at))) {
        at += 2;
      } else if (sql.startsWith(quote, at)) {
        return at + quote.length();
      } else {
        at++;
      }
    }
    return sql.length();
  }

  /** The value of a string or binary literal; null for any other expression. */
  private static @Nullable Object literal(String text) {
    Matcher literal = LITERAL.matcher(text);
    if (!literal.matches()) {
      return null;
    }
    String body = literal.group(2).replace("''", "'");
    if (literal.group(1).equalsIgnoreCase("X")) {
      boolean hex = body.length() % 2 == 0 && body.chars().allMatch(HexFormat::isHexDigit);
      return hex ? HexFormat.of().parseHex(body) : null;
    } else if (literal.group(1).isEmpty()) {
      return body;
    }
    return UNICODE_ESCAPE
        .matcher(body)
        .replaceAll(escape -> {
          String digits = escape.group(escape.group(1) == null ? 2 : 1);
          return Matcher.quoteReplacement(
              digits == null ? "\\" : Character.toString(Integer.parseInt(digits, 16)));
        });
  }
}
