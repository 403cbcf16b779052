package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.Dialect;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces pieces of a statement and keeps account of its parameters. Pieces are replaced from left
 * to right.
 */
public final class Rewriter {
  private final String sql;
  private final StringBuilder out = new StringBuilder();
  private final List<Plan.Source> sources = new ArrayList<>();
  private final List<String> ids = new ArrayList<>();
  private int copied;
  private int given;

  public Rewriter(String sql) {
    this.sql = sql;
  }

  /** Everything up to this position is as it was, but for parameters, which are counted. */
  public void copyTo(int position) {
    out.append(sql, copied, position);
    copied = position;
  }

  /** What was there from the last position to this one is left out. */
  public void skipTo(int position) {
    copied = position;
  }

  public void append(String text) {
    out.append(text);
  }

  /** A parameter of the application was copied. */
  public void countGiven() {
    sources.add(new Plan.Source.Given(given++));
  }

  /** Puts a reserved value here. */
  public void reserve(String source) {
    out.append("CAST(? AS BIGINT)");
    sources.add(new Plan.Source.Reserved(ids.size()));
    ids.add(source);
  }

  public String text() {
    return out.toString();
  }

  public List<Plan.Source> sources() {
    return sources;
  }

  public List<String> ids() {
    return ids;
  }

  /** A sequence's qualified name. */
  static String sequence(List<Token> name, String schema) throws RefusedSql {
    List<String> parts = new ArrayList<>();
    for (Token token : name) {
      if (token.isName()) {
        parts.add(stored(token));
      } else if (!token.isSymbol(".")) {
        throw new RefusedSql("42601", "a sequence has no good name");
      }
    }
    if (parts.isEmpty() || parts.size() > 2) {
      throw new RefusedSql("42601", "a sequence is named by its name, or its schema and its name");
    }
    return DatabaseSchema.name(
        parts.size() == 2 ? parts.get(0) : schema.isEmpty() ? Dialect.DEFAULT_SCHEMA : schema,
        parts.get(parts.size() - 1));
  }

  static String stored(Token name) {
    return name.kind() == Token.Kind.QUOTED_NAME ? name.unquoted() : Dialect.folded(name.text());
  }

  /** The parenthesis that closes the one at this place. */
  static int closing(List<Token> tokens, int open) {
    int depth = tokens.get(open).depth();
    for (int i = open + 1; i < tokens.size(); i++) {
      if (tokens.get(i).isSymbol(")") && tokens.get(i).depth() == depth) {
        return i;
      }
    }
    throw new IllegalStateException("the lexer lets no parenthesis stay open");
  }
}
