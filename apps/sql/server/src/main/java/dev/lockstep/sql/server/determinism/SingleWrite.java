package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The structure of an INSERT, UPDATE or DELETE that writes one table and stands alone. */
@NullMarked
final class SingleWrite {
  final TableInfo table;
  private final Tokens tokens;
  private final DatabaseSchema schema;

  /** The token behind the table's name. */
  private final int next;

  private SingleWrite(Tokens tokens, TableInfo table, int next, DatabaseSchema schema) {
    this.tokens = tokens;
    this.table = table;
    this.next = next;
    this.schema = schema;
  }

  /** Where the name of each table begins that a statement writes. */
  static List<Integer> targets(Tokens tokens, String schema, KnownTables tables) {
    Changes changes = new Changes(tokens.list(), schema, tables);
    return IntStream.range(0, tokens.size())
        .map(changes::targetAt)
        .filter(at -> at >= 0)
        .mapToObj(at -> tokens.is(at, "ONLY") ? at + 1 : at)
        .toList();
  }

  /** Null if the statement has another form. */
  static @Nullable SingleWrite of(
      Tokens tokens, String inSchema, DatabaseSchema schema, KnownTables tables) {
    List<Integer> targets = targets(tokens, inSchema, tables);
    if (!tokens.is(0, "INSERT", "UPDATE", "DELETE") || targets.size() != 1 || targets.get(0) > 3) {
      return null;
    }
    Inserts.Target target = Inserts.target(tokens.list(), targets.get(0), inSchema, tables);
    TableInfo table = target.tableOrNull();
    return table == null ? null : new SingleWrite(tokens, table, target.next(), schema);
  }

  boolean isInsert() {
    return tokens.is(0, "INSERT");
  }

  private int find(String... words) {
    return tokens.find(next, tokens.size(), 0, words);
  }

  private boolean has(String... words) {
    return find(words) < tokens.size();
  }

  boolean returnsRows() {
    return has("RETURNING");
  }

  /** See {@link Analysis#summing}. */
  String summing(String sql) {
    String row =
        "ROW("
            + Dialect.list(table.stored().stream().map(TableInfo.Column::name).toList())
            + ")::text";
    return "WITH lockstep_written AS (%s RETURNING pg_catalog.hashtextextended(%s.bounded(%s), 0) AS hash) SELECT count(*)::text, coalesce(sum(hash), 0)::text FROM lockstep_written"
        .formatted(sql, EngineControl.OWN_SCHEMA, row);
  }

  /** Whether it reads any rows but those that it writes. */
  boolean hasQuery() {
    return tokens.has("SELECT", "TABLE") || (!isInsert() && has("FROM", "USING"));
  }

  /** Whether it writes only rows that its text lists, or one row that it names by its key. */
  boolean writesListedRows() {
    return isInsert() ? !hasQuery() : isPinned();
  }

  /** Whether the engine may evaluate an expression of the table for it. */
  boolean uses(DatabaseSchema.Expression expression) {
    if (!expression.table().equals(table.qualified()) || tokens.is(0, "DELETE")) {
      return false;
    }

    int list = tokens.is(next, "AS") ? next + 2 : next;
    boolean named =
        tokens.is(list, "(") && Inserts.names(tokens.list(), list).contains(expression.column());
    return tokens.has("DEFAULT", "OVERRIDING") || (isInsert() && !named);
  }

  /** Whether the order in which it meets rows can decide what it writes, or whether it fails. */
  boolean dependsOnOrder() {
    if (isInsert()) {
      return hasQuery() && (has("CONFLICT") || refersToItself());
    }
    if (tokens.is(0, "UPDATE") && has("FROM")) {
      return true;
    }
    return !isPinned() && (tokens.is(0, "UPDATE") ? assignsUniqueColumn() : refersToItself());
  }

  /** Whether it deletes several rows whose cascades may meet in the same tables. */
  boolean cascadesFromManyRows() {
    return tokens.is(0, "DELETE")
        && !isPinned()
        && schema.references().stream()
            .anyMatch(each -> each.cascades() && table.qualified().equals(each.parent()));
  }

  private boolean refersToItself() {
    return schema.references().stream()
        .anyMatch(
            each -> each.child().equals(table.qualified()) && each.child().equals(each.parent()));
  }

  boolean assignsUniqueColumn() {
    Set<String> unique = new HashSet<>();
    schema
        .uniqueColumns()
        .forEach((name, columns) -> {
          if (schema.isPartOf(name, table.qualified())) {
            unique.addAll(columns);
          }
        });
    return assigns(unique);
  }

  /** Whether its SET clause names one of the columns. */
  boolean assigns(Collection<String> columns) {
    int end = tokens.find(find("SET"), tokens.size(), 0, "WHERE", "RETURNING");
    for (int item = find("SET") + 1; item < end; item = tokens.find(item, end, 0, ",") + 1) {
      for (int i = item; i < tokens.find(item, end, 0, "="); i++) {
        if (tokens.isName(i) && columns.contains(Rewriter.stored(tokens.get(i)))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether its WHERE clause gives a value for each column of the primary key. */
  private boolean isPinned() {
    Set<String> given = new HashSet<>();
    collectEqualities(find("WHERE") + 1, find("RETURNING"), given);
    return hasUniqueKey() && given.containsAll(table.primaryKey());
  }

  private boolean hasUniqueKey() {
    boolean inherited =
        schema.parents().values().stream().anyMatch(each -> each.contains(table.qualified()));
    return !table.primaryKey().isEmpty() && !inherited && !schema.hasDeferrableKey().test(table);
  }

  private void collectEqualities(int from, int to, Set<String> given) {
    if (from >= to) {
      return;
    }
    int depth = tokens.get(from).depth();
    if (tokens.is(from, "(") && tokens.closing(from) == to - 1) {
      collectEqualities(from + 1, to - 1, given);
    } else if (tokens.find(from, to, depth, "OR", "BETWEEN", "CASE", "SELECT") == to) {
      int and = tokens.find(from, to, depth, "AND");
      int equals = tokens.find(from, to, depth, "=");
      if (and < to) {
        collectEqualities(from, and, given);
        collectEqualities(and + 1, to, given);
      } else if (equals < to
          && tokens.isName(equals - 1)
          && tokens.nameStart(equals - 1) == from
          && isValue(equals + 1, to)) {
        given.add(Rewriter.stored(tokens.get(equals - 1)));
      }
    }
  }

  private boolean isValue(int from, int to) {
    if (tokens.is(from, "CAST") && tokens.is(from + 1, "(")) {
      return tokens.isConstant(from + 2)
          && tokens.is(from + 3, "AS")
          && tokens.closing(from + 1) == to - 1;
    }
    int at = tokens.is(from, "-") ? from + 1 : from;
    return tokens.isConstant(at) && (at + 1 == to || (tokens.is(at + 1, "::") && at + 3 == to));
  }

  /** The statement with the query of an INSERT in the order of its table's key, if it has none. */
  String withOrderedSource(String inSchema, KnownTables tables) {
    int select = find("SELECT");
    int end = find("RETURNING", "CONFLICT");
    end = tokens.is(end, "CONFLICT") ? end - 1 : end;
    if (select >= end || has("ORDER", "FOR", "LIMIT", "OFFSET", "FETCH", "WITH")) {
      return tokens.sql();
    }
    List<String> key = Limits.keyOfOnlyTable(tokens, select, end, inSchema, tables);
    return tokens.with(
        key.isEmpty()
            ? List.of()
            : List.of(tokens.append(end - 1, " ORDER BY " + String.join(", ", key))));
  }

  /**
   * An UPDATE or DELETE in which each random value follows from its call and the row's key, and not
   * from the order of rows. A subquery may make one call many times for a row, so it is left alone.
   */
  String withSeedPerRow(List<Integer> randomCalls) {
    if (hasQuery() || !hasUniqueKey() || isPinned()) {
      return tokens.sql();
    }
    String key = table.primaryKey().stream().map(Dialect::quoted).collect(Collectors.joining(", "));
    int end = find("RETURNING", "ORDER", "LIMIT", "FETCH");
    List<Tokens.Edit> edits = new ArrayList<>();
    for (int at : randomCalls.stream().filter(call -> call > next && call < end).toList()) {
      String seed = EngineControl.OWN_SCHEMA + ".seed_row(ROW(" + at + ", " + key + ")::text)";
      edits.add(tokens.append(tokens.nameStart(at) - 1, " CASE WHEN " + seed + " THEN "));
      edits.add(tokens.append(tokens.closing(at + 1), " END "));
    }
    return tokens.with(edits);
  }
}
