package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives an INSERT the values that the engine would draw by itself, for identity columns and
 * defaults.
 */
public final class Inserts {
  private Inserts() {}

  /** Writes the expression of a default. */
  public interface Expressions {
    void write(Rewriter into, String expression, String schema) throws RefusedSql;
  }

  /** What is added to an INSERT, and where. */
  public static final class Completion {
    private final String schema;

    /** What is written in front of a token; names of columns or texts. */
    private final Map<Integer, List<Addition>> additions = new HashMap<>();

    private final Map<Integer, TableInfo.Column> replaced = new HashMap<>();
    private final Map<Integer, Integer> positions = new HashMap<>();

    /** Each DEFAULT of which it is known for which column it stands. */
    private final Set<Integer> understood = new HashSet<>();

    private boolean overridesGivenValue;

    private Completion(String schema) {
      this.schema = schema;
    }

    private record Addition(String textOrNull, TableInfo.Column valueOrNull) {}

    private void text(int token, int position, String text) {
      additions.computeIfAbsent(token, at -> new ArrayList<>()).add(new Addition(text, null));
      positions.put(token, position);
    }

    private void value(int token, int position, TableInfo.Column column) {
      additions.computeIfAbsent(token, at -> new ArrayList<>()).add(new Addition(null, column));
      positions.put(token, position);
    }

    public void before(int token, Rewriter rewriter, Expressions expressions) throws RefusedSql {
      List<Addition> here = additions.get(token);
      if (here == null) {
        return;
      }
      rewriter.copyTo(positions.get(token));
      for (Addition addition : here) {
        if (addition.textOrNull != null) {
          rewriter.append(addition.textOrNull);
        } else {
          write(addition.valueOrNull, rewriter, expressions);
        }
      }
    }

    boolean isEmpty() {
      return additions.isEmpty() && replaced.isEmpty();
    }

    /** Whether the clause that lets reserved values in would also admit one that is an error. */
    boolean overridesGivenValue() {
      return overridesGivenValue;
    }

    boolean understands(int token) {
      return understood.contains(token);
    }

    public boolean replaces(int token) {
      return replaced.containsKey(token);
    }

    public void replace(int token, Rewriter rewriter, Expressions expressions) throws RefusedSql {
      write(replaced.get(token), rewriter, expressions);
    }

    private void write(TableInfo.Column column, Rewriter rewriter, Expressions expressions)
        throws RefusedSql {
      expressions.write(rewriter, column.defaultOrNull(), schema);
    }
  }

  /** The columns that draw, of a table as {@link Numbering} shows it. */
  static List<TableInfo.Column> chosen(TableInfo table) {
    return table.stored().stream().filter(column -> column.defaultOrNull() != null).toList();
  }

  /**
   * @param next the token behind its name
   */
  record Target(TableInfo tableOrNull, int next) {}

  /** The table whose name begins at this token. */
  static Target target(List<Token> tokens, int at, String schema, KnownTables tables) {
    List<String> parts = new ArrayList<>();
    int next = Math.min(at, tokens.size());
    for (int i = at; i < tokens.size() && tokens.get(i).isName(); i += 2) {
      parts.add(Rewriter.stored(tokens.get(i)));
      next = i + 1;
      if (next == tokens.size() || !tokens.get(next).isSymbol(".")) {
        break;
      }
    }
    if (parts.size() == 1) {
      parts.add(0, schema.isEmpty() ? Dialect.DEFAULT_SCHEMA : schema);
    }
    return new Target(
        parts.size() == 2 ? tables.findOrNull(parts.get(0), parts.get(1)) : null, next);
  }

  /** Where each item begins of the list whose parenthesis opens here. */
  private static List<Integer> items(List<Token> tokens, int open) {
    List<Integer> items = new ArrayList<>();
    int close = Rewriter.closing(tokens, open);
    int brackets = 0;
    for (int i = open; i + 1 < close; i++) {
      Token token = tokens.get(i);
      brackets += token.isSymbol("[") ? 1 : token.isSymbol("]") ? -1 : 0;
      boolean ours = brackets == 0 && token.depth() == tokens.get(open).depth() + 1;
      if (i == open || ours && token.isSymbol(",")) {
        items.add(i + 1);
      }
    }
    return items;
  }

  /** The columns of the list whose parenthesis opens here; of a field or an element, its column. */
  static List<String> names(List<Token> tokens, int open) {
    return items(tokens, open).stream()
        .map(tokens::get)
        .map(token -> token.isName() ? Rewriter.stored(token) : "")
        .toList();
  }

  /** What must be added; null for nothing. */
  public static Completion complete(List<Token> tokens, String schema, KnownTables tables)
      throws RefusedSql {
    if (tokens.size() < 3 || !tokens.get(1).is("INTO")) {
      return null;
    }
    Target target = target(tokens, 2, schema, tables);
    TableInfo table = target.tableOrNull;
    if (table == null) {
      return null;
    }
    List<TableInfo.Column> chosen = chosen(table);
    if (chosen.isEmpty()) {
      return null;
    }
    int at = target.next;
    if (at < tokens.size() && tokens.get(at).is("AS")) {
      at += 2;
    }
    Completion completion = new Completion(table.schema());
    List<TableInfo.Column> missing = new ArrayList<>();
    List<String> names = new ArrayList<>();
    boolean named =
        at < tokens.size()
            && tokens.get(at).isSymbol("(")
            && at + 1 < tokens.size()
            && tokens.get(at + 1).isName()
            && !tokens.get(at + 1).is("SELECT");
    if (named) {
      int close = Rewriter.closing(tokens, at);
      names.addAll(names(tokens, at));
      Set<String> given = new HashSet<>(names);
      for (TableInfo.Column column : chosen) {
        if (!given.contains(column.name())) {
          missing.add(column);
          completion.text(close, tokens.get(close).begin(), ", " + Dialect.quoted(column.name()));
        }
      }
      at = close + 1;
    } else {
      table.columns().forEach(column -> names.add(column.name()));
      checkAllAreGiven(tokens, at, chosen.get(0));
    }
    return values(tokens, at, table, chosen, missing, names, named, completion);
  }

  /** Without names of columns: PostgreSQL fills up a query's rows. */
  private static void checkAllAreGiven(List<Token> tokens, int from, TableInfo.Column chosen)
      throws RefusedSql {
    int at = from < tokens.size() && tokens.get(from).is("OVERRIDING") ? from + 3 : from;
    if (at >= tokens.size() || tokens.get(at).is("VALUES") || tokens.get(at).is("DEFAULT")) {
      return;
    }
    throw Changes.leftToTheDatabase(chosen);
  }

  private static Completion values(
      List<Token> tokens,
      int from,
      TableInfo table,
      List<TableInfo.Column> chosen,
      List<TableInfo.Column> missing,
      List<String> names,
      boolean named,
      Completion completion)
      throws RefusedSql {
    int at = from;
    boolean overriding = at < tokens.size() && tokens.get(at).is("OVERRIDING");
    if (overriding) {
      at += 3;
    }
    if (at >= tokens.size()) {
      return null;
    }
    boolean always = missing.stream().anyMatch(TableInfo.Column::generatedAlways);
    if (tokens.get(at).is("DEFAULT")
        && at + 1 < tokens.size()
        && tokens.get(at + 1).is("VALUES")
        && !named) {
      throw new RefusedSql(
          "0A000",
          "DEFAULT VALUES is not possible for a table that numbers its rows or has a default such as"
              + " CURRENT_TIMESTAMP; name one column and write VALUES (DEFAULT)");
    }
    if (!tokens.get(at).is("VALUES")) {
      if (missing.isEmpty()) {
        return null;
      }
      throw new RefusedSql(
          "0A000",
          "INSERT ... SELECT into "
              + table.name()
              + " must give a value for "
              + missing.get(0).name()
              + ", which would be chosen in another order on each replica");
    }
    if (always && !overriding) {
      completion.text(at, tokens.get(at).begin(), "OVERRIDING SYSTEM VALUE ");
    }
    Map<String, TableInfo.Column> byName = new HashMap<>();
    chosen.forEach(column -> byName.put(column.name(), column));
    boolean replaced = false;
    at++;
    int depth = at < tokens.size() ? tokens.get(at).depth() : 0;
    while (at < tokens.size() && tokens.get(at).isSymbol("(") && tokens.get(at).depth() == depth) {
      int close = Rewriter.closing(tokens, at);
      List<Integer> items = items(tokens, at);
      for (int position = 0; position < names.size(); position++) {
        TableInfo.Column column = byName.get(names.get(position));
        if (position >= items.size() && column != null && !named) {
          throw Changes.leftToTheDatabase(column);
        }
        if (position < items.size() && tokens.get(items.get(position)).is("DEFAULT")) {
          completion.understood.add(items.get(position));
          if (column != null) {
            completion.replaced.put(items.get(position), column);
            replaced |= column.generatedAlways();
          }
        } else if (position < items.size() && column != null && column.generatedAlways()) {
          completion.overridesGivenValue |= !overriding;
        }
      }
      for (TableInfo.Column column : missing) {
        completion.text(close, tokens.get(close).begin(), ", ");
        completion.value(close, tokens.get(close).begin(), column);
      }
      at = close + 1;
      if (at < tokens.size() && tokens.get(at).isSymbol(",")) {
        at++;
      }
    }
    if (replaced && !always && !overriding) {
      completion.text(from, tokens.get(from).begin(), "OVERRIDING SYSTEM VALUE ");
    }
    return completion;
  }
}
