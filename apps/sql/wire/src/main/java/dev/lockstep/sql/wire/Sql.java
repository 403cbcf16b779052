package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A statement as tokens, without its comments. It finds only what the front must know; the replicas
 * parse it.
 */
@NullMarked
record Sql(List<Sql.Token> tokens) {
  private static final Pattern DOLLAR_QUOTE =
      Pattern.compile("\\$(?:[A-Za-z_\\P{ASCII}][\\w\\P{ASCII}]*+)?\\$");
  private static final Pattern NUMBER =
      Pattern.compile("(?:[0-9]++\\.?+[0-9]*+|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?");
  private static final long TOKENS_MAX = Runtime.getRuntime().maxMemory() / 1024;

  enum Kind {
    WORD,
    NAME,
    STRING,
    NUMBER,
    PARAMETER,
    SYMBOL
  }

  /** The gap is the white space before it. */
  record Token(Kind kind, String text, String gap) {}

  /** The statements of a text, without empty ones. */
  static List<Sql> split(String text) throws SQLException {
    List<Sql> statements = new ArrayList<>();
    List<Token> tokens = new ArrayList<>();
    String gap = "";
    long count = 0;
    int depth = 0;
    for (int at = 0, end; at < text.length(); at = end) {
      end = endOfBlank(text, at);
      if (end > at) {
        // A line break joins two string constants.
        gap = gap.equals("\n") || text.charAt(at) == '\n' ? "\n" : " ";
        continue;
      } else if (++count > TOKENS_MAX) {
        throw Errors.of(
            "54000",
            "the query has more than "
                + TOKENS_MAX
                + " tokens; send it in parts, or give the front a larger heap");
      }
      Token token = token(text, at, gap);
      end = at + token.text.length();
      gap = "";
      depth += token.text.equals("(") ? 1 : token.text.equals(")") ? -1 : 0;
      if (!token.text.equals(";") || depth > 0) {
        tokens.add(token);
      } else if (!tokens.isEmpty()) {
        statements.add(new Sql(tokens));
        tokens = new ArrayList<>();
      }
    }
    if (!tokens.isEmpty()) {
      statements.add(new Sql(tokens));
    }
    return statements;
  }

  private static int endOfBlank(String text, int start) throws SQLException {
    int at = start;
    if (text.startsWith("--", at)) {
      while (at < text.length() && text.charAt(at) != '\n' && text.charAt(at) != '\r') {
        at++;
      }
      return at;
    } else if (!text.startsWith("/*", at)) {
      return " \t\n\r\f".indexOf(text.charAt(at)) >= 0 ? at + 1 : at;
    }
    for (int depth = 0; at < text.length(); ) {
      int change = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
      depth += change;
      at += change == 0 ? 1 : 2;
      if (depth == 0) {
        return at;
      }
    }
    throw Errors.of("42601", "unterminated /* comment");
  }

  private static Token token(String text, int at, String gap) throws SQLException {
    char first = text.charAt(at);
    Kind kind = Kind.SYMBOL;
    int end = at + 1;
    if (first == '\'' || first == '"' || text.regionMatches(true, at, "e'", 0, 2)) {
      kind = first == '"' ? Kind.NAME : Kind.STRING;
      end = endOfQuote(text, at);
    } else if (isLetter(first)) {
      kind = Kind.WORD;
      while (end < text.length()
          && (isLetter(text.charAt(end)) || isDigit(text, end) || text.charAt(end) == '$')) {
        end++;
      }
    } else if (first == '$' && isDigit(text, end)) {
      kind = Kind.PARAMETER;
      while (isDigit(text, end)) {
        end++;
      }
    } else if (first == '$' || first == '.' || isDigit(text, at)) {
      Matcher found =
          (first == '$' ? DOLLAR_QUOTE : NUMBER).matcher(text).region(at, text.length());
      if (found.lookingAt()) {
        kind = first == '$' ? Kind.STRING : Kind.NUMBER;
        end = first == '$' ? endOfDollarQuote(text, found) : found.end();
      }
    }
    return new Token(kind, text.substring(at, end), gap);
  }

  private static int endOfDollarQuote(String text, Matcher opening) throws SQLException {
    int closing = text.indexOf(opening.group(), opening.end());
    if (closing < 0) {
      throw Errors.of("42601", "unterminated dollar-quoted string");
    }
    return closing + opening.group().length();
  }

  private static int endOfQuote(String text, int start) throws SQLException {
    boolean escapes = isLetter(text.charAt(start));
    char quote = escapes ? '\'' : text.charAt(start);
    for (int at = start + (escapes ? 2 : 1); at < text.length(); at++) {
      if (text.charAt(at) == quote && (at + 1 == text.length() || text.charAt(at + 1) != quote)) {
        return at + 1;
      } else if (text.charAt(at) == quote || (escapes && text.charAt(at) == '\\')) {
        at++;
      }
    }
    throw Errors.of(
        "42601", quote == '"' ? "unterminated quoted identifier" : "unterminated quoted string");
  }

  private static boolean isLetter(char c) {
    return c > 127 || c == '_' || Character.isLetter(c);
  }

  private static boolean isDigit(String text, int at) {
    return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
  }

  static String literal(String value) {
    return "'" + value.replace("'", "''") + "'";
  }

  int size() {
    return tokens.size();
  }

  boolean is(int index, Kind kind) {
    return index >= 0 && index < size() && tokens.get(index).kind == kind;
  }

  /** A word in upper case, or a symbol; empty for any other token and outside the statement. */
  String word(int index) {
    return is(index, Kind.WORD) || is(index, Kind.SYMBOL)
        ? tokens.get(index).text.toUpperCase(Locale.ROOT)
        : "";
  }

  /** Whether these words, separated by spaces, stand at the index. */
  boolean has(int index, String words) {
    for (int at = index, from = 0; from < words.length(); at++) {
      if (!is(at, Kind.WORD) && !is(at, Kind.SYMBOL)) {
        return false;
      }
      String text = tokens.get(at).text;
      int end = from + text.length();
      if (!words.regionMatches(true, from, text, 0, text.length())
          || (end < words.length() && words.charAt(end) != ' ')) {
        return false;
      }
      from = end + 1;
    }
    return true;
  }

  boolean contains(String words) {
    return IntStream.range(0, size()).anyMatch(index -> has(index, words));
  }

  /** What a token means: a name as the engine folds it, or a string without its quotes. */
  String value(int index) throws SQLException {
    if (index >= size()) {
      throw syntaxError(index);
    }
    String text = tokens.get(index).text;
    if (!is(index, Kind.NAME) && !is(index, Kind.STRING)) {
      return text.toLowerCase(Locale.ROOT);
    } else if (text.startsWith("$")) {
      int tag = text.indexOf('$', 1) + 1;
      return text.substring(tag, text.length() - tag);
    } else if (isLetter(text.charAt(0))) {
      return CopyText.value(text.substring(2, text.length() - 1).replace("''", "'"));
    }
    String quote = text.substring(0, 1);
    return text.substring(1, text.length() - 1).replace(quote + quote, quote);
  }

  /** The number of a parameter, from 0. */
  int parameter(int index) throws SQLException {
    String text = tokens.get(index).text;
    int number = text.length() > 6 ? 0 : Integer.parseInt(text.substring(1));
    if (number < 1 || number > 0xffff) {
      throw Errors.of("42P02", "there is no parameter " + text);
    }
    return number - 1;
  }

  /** The index of the parenthesis that closes the one at this index. */
  int closing(int open) throws SQLException {
    for (int at = open, depth = 0; at < size(); at++) {
      depth += word(at).equals("(") ? 1 : word(at).equals(")") ? -1 : 0;
      if (depth == 0) {
        return at;
      }
    }
    throw syntaxError(size());
  }

  /** The index at which a function's name begins, with its schema if that is {@code pg_catalog}. */
  int startOfName(int index) {
    return has(index - 2, "PG_CATALOG .") ? index - 2 : index;
  }

  /** The index of the next such word outside parentheses. */
  int outside(int from, String word) throws SQLException {
    for (int at = from; at < size(); at = has(at, "(") ? closing(at) + 1 : at + 1) {
      if (has(at, word)) {
        return at;
      }
    }
    throw syntaxError(size());
  }

  void requireEnd(int index) throws SQLException {
    if (index < size()) {
      throw syntaxError(index);
    }
  }

  SQLException syntaxError(int index) {
    return Errors.of(
        "42601",
        index < size()
            ? "syntax error at or near \"" + tokens.get(index).text + "\""
            : "syntax error at end of input");
  }

  static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  Sql part(int from, int to) {
    return new Sql(tokens.subList(from, to));
  }

  /**
   * This statement with other text in place of the tokens from {@code from} to before {@code to}.
   */
  Sql replacing(int from, int to, String text) throws SQLException {
    List<Token> all = new ArrayList<>(tokens.subList(0, from));
    List<Token> added = split(text).get(0).tokens;
    all.add(new Token(added.get(0).kind, added.get(0).text, " "));
    all.addAll(added.subList(1, added.size()));
    all.addAll(tokens.subList(to, size()));
    return new Sql(all);
  }

  /** The text as the client wrote it. */
  String text() {
    return tokens.stream()
        .map(token -> token.gap + token.text)
        .collect(Collectors.joining())
        .strip();
  }

  /**
   * The text for the group, with the operator {@code ?} doubled. The map has the text for the
   * parameter at each index.
   */
  String forGroup(Map<Integer, String> markers) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < size(); i++) {
      Token token = tokens.get(i);
      text.append(token.gap)
          .append(
              token.kind == Kind.PARAMETER
                  ? " " + markers.get(i) + " "
                  : token.text.equals("?") ? "??" : token.text);
    }
    return text.toString().strip();
  }
}
