package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.TableInfo;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Looks at everything that a statement writes to, wherever in it that stands, and refuses to count
 * its draws where that is not understood.
 */
public final class Changes {
  private final List<Token> tokens;
  private final String schema;
  private final KnownTables tables;

  public Changes(List<Token> tokens, String schema, KnownTables tables) {
    this.tokens = tokens;
    this.schema = schema;
    this.tables = tables;
  }

  /**
   * Refuses a change that leaves a value to the database, or goes through a view.
   *
   * @param completionOrNull what is added to it, if it is an INSERT
   */
  public static void check(
      List<Token> tokens, Inserts.Completion completionOrNull, String schema, KnownTables tables)
      throws RefusedSql {
    Changes changes = new Changes(tokens, schema, tables);
    for (int i = 0; i < tokens.size(); i++) {
      int name = changes.targetAt(i);
      if (name >= 0) {
        changes.check(i, name, completionOrNull);
      }
    }
  }

  /** Where the name begins of what is changed by the statement that begins here; or -1. */
  int targetAt(int at) {
    if ((is(at, "INSERT") || is(at, "MERGE")) && is(at + 1, "INTO")
        || is(at, "DELETE") && is(at + 1, "FROM")) {
      return at + 2;
    }
    boolean begins = at == 0 || isSymbol(at - 1, "(") || isSymbol(at - 1, ")");
    return begins && is(at, "UPDATE") ? at + 1 : -1;
  }

  private void check(int first, int nameAt, Inserts.Completion completionOrNull) throws RefusedSql {
    int name = !is(nameAt, "ONLY") ? nameAt : isSymbol(nameAt + 1, "(") ? nameAt + 2 : nameAt + 1;
    Inserts.Target target = Inserts.target(tokens, name, schema, tables);
    TableInfo table = target.tableOrNull();
    if (table == null) {
      refuseIfThere(tokens.subList(Math.min(name, target.next()), target.next()));
      return;
    }
    List<TableInfo.Column> chosen = Inserts.chosen(table);
    if (chosen.isEmpty()) {
      return;
    }
    for (int i = 0; i < tokens.size(); i++) {
      if (is(i, "DEFAULT") && (completionOrNull == null || !completionOrNull.understands(i))) {
        throw leftToTheDatabase(chosen.get(0));
      }
    }
    if (is(first, "MERGE")) {
      checkMerge(target.next(), chosen);
    } else if (is(first, "INSERT") && first > 0) {
      checkWithin(first, table);
    }
  }

  /** Of what is not there the engine has its say. */
  private void refuseIfThere(List<Token> name) throws RefusedSql {
    String text = name.stream().map(Token::text).collect(Collectors.joining());
    if (tables.columnsOrNull(schema, "SELECT * FROM " + text) == null) {
      return;
    }
    throw new RefusedSql(
        "0A000",
        text
            + " cannot be changed by this name in a replicated database: name a table, not a view,"
            + " and with its schema at most");
  }

  /** Each list of columns that it inserts has all whose values would be chosen. */
  private void checkMerge(int behindName, List<TableInfo.Column> chosen) throws RefusedSql {
    int depth = tokens.get(behindName - 1).depth();
    if (isSymbol(behindName, "(")
        || tokens.subList(behindName, tokens.size()).stream()
            .takeWhile(token -> token.depth() >= depth && !token.is("VALUES") && !token.is("KEY"))
            .noneMatch(token -> token.is("USING"))) {
      checkNamed(behindName, chosen);
    }
    for (int i = behindName; i < tokens.size(); i++) {
      if (is(i, "THEN") && is(i + 1, "INSERT")) {
        checkNamed(i + 2, chosen);
      }
    }
  }

  private void checkNamed(int list, List<TableInfo.Column> chosen) throws RefusedSql {
    List<String> named = isSymbol(list, "(") ? Inserts.names(tokens, list) : List.of();
    for (TableInfo.Column column : chosen) {
      if (!named.contains(column.name())) {
        throw leftToTheDatabase(column);
      }
    }
  }

  private void checkWithin(int first, TableInfo table) throws RefusedSql {
    Inserts.Completion needed =
        Inserts.complete(tokens.subList(first, tokens.size()), schema, tables);
    if (needed != null && !needed.isEmpty()) {
      throw new RefusedSql(
          "0A000",
          "an INSERT within another statement must give the numbers and times of "
              + table.name()
              + " itself, since each database would choose others");
    }
  }

  static RefusedSql leftToTheDatabase(TableInfo.Column column) {
    return new RefusedSql(
        "0A000",
        "the statement may leave the value of "
            + column.name()
            + " to the database, and each would choose another one; name the columns, and give"
            + " values in the place of DEFAULT");
  }

  private boolean is(int at, String word) {
    return at < tokens.size() && tokens.get(at).is(word);
  }

  private boolean isSymbol(int at, String symbol) {
    return at < tokens.size() && tokens.get(at).isSymbol(symbol);
  }
}
