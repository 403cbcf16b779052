package dev.lockstep.sql.jdbc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The parameter markers of a statement: question marks outside of quotes and comments. */
@NullMarked
final class Markers {
  private static final Pattern DOLLAR_QUOTE =
      Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\p{N}_]*)?\\$");

  /** Lists whose members all take the type that the context demands. */
  private static final Set<String> LISTS =
      Set.of("VALUES", "IN", "ROW", "COALESCE", "NULLIF", "GREATEST", "LEAST", "TSTZRANGE");

  private record Token(String text, int position) {}

  private final String sql;
  private final List<Token> tokens = new ArrayList<>();

  /** For each marker, its index in {@link #tokens}. */
  private final List<Integer> markers = new ArrayList<>();

  /** For each marker, the token before the parenthesis that encloses it. */
  private final List<String> enclosing = new ArrayList<>();

  Markers(String sql) {
    this.sql = sql;
    Deque<String> open = new ArrayDeque<>(List.of(""));
    for (int at = 0, end; at < sql.length(); at = end) {
      end = tokenEnd(at);
      if (Character.isWhitespace(sql.charAt(at))
          || sql.startsWith("--", at)
          || sql.startsWith("/*", at)) {
        continue;
      }
      String text = isWordPart(at) || end - at == 1 ? sql.substring(at, end) : "'";
      if (text.equals("?")) {
        markers.add(tokens.size());
        enclosing.add(open.getFirst());
      } else if (text.equals("(")) {
        open.push(token(tokens.size() - 1));
      } else if (text.equals(")") && open.size() > 1) {
        open.pop();
      }
      tokens.add(new Token(text.toUpperCase(Locale.ROOT), at));
    }
  }

  private boolean isWordPart(int at) {
    return Character.isLetterOrDigit(sql.charAt(at)) || sql.charAt(at) == '_';
  }

  private int tokenEnd(int at) {
    char first = sql.charAt(at);
    if (sql.startsWith("--", at)) {
      return after("\n", at);
    } else if (sql.startsWith("/*", at)) {
      return commentEnd(at);
    } else if (sql.startsWith("??", at)) {
      return at + 2; // PostgreSQL's operator, as its driver wants it written
    } else if (sql.regionMatches(true, at, "E'", 0, 2)) {
      return escapeStringEnd(at + 2);
    } else if (first == '\'' || first == '"') {
      return after(String.valueOf(first), at + 1);
    } else if (first == '$') {
      Matcher quote = DOLLAR_QUOTE.matcher(sql).region(at, sql.length());
      return quote.lookingAt() ? after(quote.group(), quote.end()) : at + 1;
    }
    int end = at + 1;
    while (isWordPart(at) && end < sql.length() && (isWordPart(end) || sql.charAt(end) == '$')) {
      end++;
    }
    return end;
  }

  private int after(String text, int from) {
    int found = sql.indexOf(text, from);
    return found < 0 ? sql.length() : found + text.length();
  }

  private int commentEnd(int begin) {
    int depth = 0;
    int at = begin;
    do {
      int change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
      depth += change;
      at += change == 0 ? 1 : 2;
    } while (depth > 0 && at < sql.length());
    return at;
  }

  private int escapeStringEnd(int from) {
    int at = from;
    while (at < sql.length() && (sql.charAt(at) != '\'' || sql.startsWith("''", at))) {
      at += sql.charAt(at) == '\\' || sql.charAt(at) == '\'' ? 2 : 1;
    }
    return Math.min(sql.length(), at + 1);
  }

  private String token(int index) {
    return index < 0 || index >= tokens.size() ? "" : tokens.get(index).text;
  }

  int count() {
    return markers.size();
  }

  /** The statement with each marker replaced by the text for its index, counted from 0. */
  String replaced(IntFunction<String> replacement) {
    StringBuilder text = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < markers.size(); i++) {
      int position = tokens.get(markers.get(i)).position;
      text.append(sql, copied, position).append(replacement.apply(i));
      copied = position + 1;
    }
    return text.append(sql, copied, sql.length()).toString();
  }

  /**
   * Whether the type of a marker selects one of several functions, as in {@code age(?)} or {@code ?
   * AT TIME ZONE 'UTC'}. The engine's guess at its type then says nothing about the value.
   */
  boolean isFunctionArgument(int marker) {
    int index = markers.get(marker);
    String function = enclosing.get(marker);
    return token(index + 1).equals("AT")
        || (Set.of("(", ",").contains(token(index - 1))
            && Set.of(")", ",").contains(token(index + 1))
            && !function.isEmpty()
            && Character.isLetter(function.charAt(0))
            && !LISTS.contains(function));
  }

  /** The words of the type in {@code CAST(? AS type)} or {@code ?::type}, and some after them. */
  List<String> castWords(int marker) {
    int index = markers.get(marker);
    boolean cast = token(index + 1).equals("AS") && enclosing.get(marker).equals("CAST");
    if (!cast && !(token(index + 1).equals(":") && token(index + 2).equals(":"))) {
      return List.of();
    }
    int type = index + (cast ? 2 : 3);
    int rest = token(type + 1).equals("(") ? type + 4 : type + 1;
    return List.of(token(type), token(rest));
  }

  /**
   * The statement with {@code BETWEEN ? AND ?} written as {@code IN (?, ?)}. H2 derives the types
   * of markers in the second form only.
   */
  String withoutBetween() {
    StringBuilder text = new StringBuilder();
    int copied = 0;
    for (int index : markers) {
      if (token(index - 1).equals("BETWEEN")
          && token(index + 1).equals("AND")
          && token(index + 2).equals("?")) {
        text.append(sql, copied, tokens.get(index - 1).position).append("IN (?, ?)");
        copied = tokens.get(index + 2).position + 1;
      }
    }
    return text.append(sql, copied, sql.length()).toString();
  }
}
