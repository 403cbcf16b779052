package dev.lockstep.sql.server.determinism;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A list of tokens with questions that do not fail at its ends. */
@NullMarked
record Tokens(String sql, List<Token> list) {
  static Tokens of(String sql) throws RefusedSql {
    return new Tokens(sql, Lexer.tokens(sql));
  }

  int size() {
    return list.size();
  }

  Token get(int at) {
    return list.get(at);
  }

  /** Whether the token is one of these words or symbols. */
  boolean is(int at, String... texts) {
    if (at >= 0 && at < size()) {
      for (String text : texts) {
        if (get(at).is(text) || get(at).isSymbol(text)) {
          return true;
        }
      }
    }
    return false;
  }

  boolean is(int at, Token.Kind kind) {
    return at >= 0 && at < size() && get(at).kind() == kind;
  }

  boolean isName(int at) {
    return at >= 0 && at < size() && get(at).isName();
  }

  boolean isConstant(int at) {
    return is(at, Token.Kind.PARAMETER) || is(at, Token.Kind.STRING) || is(at, Token.Kind.NUMBER);
  }

  boolean has(String... texts) {
    return IntStream.range(0, size()).anyMatch(at -> is(at, texts));
  }

  /** The first of these words or symbols at a depth within a range; else the range's end. */
  int find(int from, int to, int depth, String... texts) {
    int at = from;
    while (at < to
        && !(get(at).depth() == depth && is(at, texts) && !is(at - 1, ".", "DISTINCT"))) {
      at++;
    }
    return Math.min(at, to);
  }

  int closing(int open) {
    return Rewriter.closing(list, open);
  }

  /** Where the qualified name that ends here begins. */
  int nameStart(int last) {
    int first = last;
    while (is(first - 1, ".") && isName(first - 2)) {
      first -= 2;
    }
    return first;
  }

  /** The text of a range that is not empty. */
  String text(int from, int to) {
    return sql.substring(get(from).begin(), get(to - 1).end());
  }

  /** A replacement of the characters from {@code begin} up to {@code end}. */
  record Edit(int begin, int end, String text) {}

  Edit replace(int first, int last, String text) {
    return new Edit(get(first).begin(), get(last).end(), text);
  }

  Edit append(int last, String text) {
    return new Edit(get(last).end(), get(last).end(), text);
  }

  /** The text with edits that do not overlap. */
  String with(Collection<Edit> edits) {
    StringBuilder text = new StringBuilder();
    int copied = 0;
    for (Edit edit : edits.stream().sorted(Comparator.comparingInt(Edit::begin)).toList()) {
      text.append(sql, copied, edit.begin).append(edit.text);
      copied = edit.end;
    }
    return text.append(sql, copied, sql.length()).toString();
  }
}
