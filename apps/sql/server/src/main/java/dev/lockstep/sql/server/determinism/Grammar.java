package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.determinism.StatementPolicy.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** What the words of a statement tell. */
@NullMarked
public final class Grammar {
  public static final int SQL_CHARACTERS_MAX = 1 << 20;

  private Grammar() {}

  /** A semicolon at the end is left out; elsewhere it would begin a second statement. */
  public static List<Token> withoutEnd(List<Token> tokens) throws RefusedSql {
    int size = tokens.size();
    while (size > 0 && tokens.get(size - 1).isSymbol(";")) {
      size--;
    }
    for (Token token : tokens.subList(0, size)) {
      if (token.isSymbol(";")) {
        throw new RefusedSql("0A000", "send one statement at a time");
      }
    }
    return tokens.subList(0, size);
  }

  private static final Set<String> CHANGING = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");

  public static Kind kind(List<Token> tokens) throws RefusedSql {
    String first = tokens.get(0).upper();
    StatementPolicy policy = StatementPolicy.ofOrNull(first);
    if (policy == null || policy.kind() == null) {
      throw new RefusedSql(
          "0A000",
          first
              + " is not possible in a replicated database"
              + (policy == null ? "" : ": " + policy.advice()));
    }
    if (policy.kind() != Kind.READ) {
      return policy.kind();
    }
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean changes = first.equals("WITH") && CHANGING.contains(token.upper());
      if (token.kind() == Token.Kind.WORD && (changes || locks(tokens, i))) {
        return Kind.CHANGE;
      }
      if (token.is("INTO") && first.equals("SELECT") && token.depth() == 0) {
        throw new RefusedSql("0A000", "write CREATE TABLE ... AS SELECT instead of SELECT INTO");
      }
    }
    return Kind.READ;
  }

  /** Whether FOR UPDATE, or the like, begins here. */
  static boolean locks(List<Token> tokens, int at) {
    List<Token> words = tokens.subList(at, Math.min(tokens.size(), at + 3));
    return tokens.get(at).is("FOR")
        && words.size() > 1
        && (words.get(1).is("UPDATE")
            || words.get(1).is("SHARE")
            || says(words, "NO", "KEY")
            || says(words, "KEY", "SHARE"));
  }

  public static boolean says(List<Token> tokens, String word, String next) {
    return IntStream.range(1, tokens.size())
        .anyMatch(i -> tokens.get(i - 1).is(word) && tokens.get(i).is(next));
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
