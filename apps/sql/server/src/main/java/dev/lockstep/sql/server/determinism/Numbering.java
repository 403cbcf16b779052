package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives a statement the values that it draws from sequences as parameters, where it is known
 * beforehand how many it draws. Such a statement need not take turns at the engine's sequences.
 */
@NullMarked
final class Numbering implements KnownTables {
  private final Analyzer.Source source;
  private final Names names;
  private final Set<String> sequences;

  /** By table and column, the expressions that draw. */
  private final Map<List<String>, DatabaseSchema.Expression> drawing = new HashMap<>();

  Numbering(
      Analyzer.Source source,
      Names names,
      DatabaseSchema schema,
      StoredCode code,
      Set<String> sequences) {
    this.source = source;
    this.names = names;
    this.sequences = sequences;
    schema.expressions().stream()
        .filter(each -> code.of(each).traits.contains(Trait.DRAWS))
        .forEach(each -> drawing.put(List.of(each.table(), each.column()), each));
  }

  /** The table as if it had no defaults but those that draw. */
  @Override
  public @Nullable TableInfo findOrNull(String schema, String name) {
    TableInfo table = source.findOrNull(schema, name);
    if (table == null) {
      return null;
    }
    List<TableInfo.Column> columns = new ArrayList<>();
    for (TableInfo.Column column : table.columns()) {
      DatabaseSchema.Expression draws = drawing.get(List.of(table.qualified(), column.name()));
      columns.add(
          new TableInfo.Column(
              column.name(),
              column.typeName(),
              draws == null ? null : textOf(draws),
              false,
              column.generatedAlways(),
              column.computed()));
    }
    return new TableInfo(table.schema(), name, columns, table.primaryKey());
  }

  /** An identity has no text of its own. */
  private static String textOf(DatabaseSchema.Expression draws) {
    return draws.sequence() == null
        ? draws.sql()
        : "nextval('" + draws.sequence().replace("'", "''") + "')";
  }

  /** The sequence whose next value a column takes by default; null if it has none. */
  @Nullable String sequenceOf(String table, String column) {
    DatabaseSchema.Expression draws = drawing.get(List.of(table, column));
    return draws == null ? null : draws.sequence();
  }

  /** The statement as it is. */
  static Plan unchanged(
      Tokens tokens, StatementPolicy.Kind kind, Plan.Order order, boolean limited) {
    Rewriter rewriter = new Rewriter(tokens.sql());
    tokens.list().stream()
        .filter(token -> token.kind() == Token.Kind.PARAMETER)
        .forEach(token -> rewriter.countGiven());
    return new Plan(kind, tokens.sql(), rewriter.sources(), order, List.of(), limited);
  }

  /** The plan with parameters for all that it draws; null if their number is not known. */
  @Nullable Plan numbered(Tokens tokens, Scan scan, String schema, Plan plain) {
    try {
      Inserts.Completion completion =
          tokens.is(0, "INSERT") ? Inserts.complete(tokens.list(), schema, this) : null;
      if (completion != null && completion.overridesGivenValue()) {
        return null;
      }
      Changes.check(tokens.list(), completion, schema, this);
      Rewriter rewriter = rewrite(tokens, scan, completion);
      List<String> ids = rewriter.ids();
      boolean known =
          ids.isEmpty() || (!scan.traits.contains(Trait.ROWS) && scan.routines.isEmpty());
      return known && scan.draws.stream().allMatch(draw -> isEvaluatedOnce(tokens, draw))
          ? new Plan(
              plain.kind(),
              rewriter.text(),
              rewriter.sources(),
              plain.order(),
              ids,
              plain.limited())
          : null;
    } catch (RefusedSql e) {
      return null;
    }
  }

  private static boolean isEvaluatedOnce(Tokens tokens, Scan.Draw draw) {
    return tokens.is(0, "INSERT")
        ? !tokens.has("SELECT")
            && draw.first() < tokens.find(0, tokens.size(), 0, "CONFLICT", "RETURNING")
        : tokens.is(0, "SELECT", "VALUES") && !tokens.has("FROM");
  }

  /**
   * Whether the engine would draw the same values in the same order. It skips branches that are not
   * taken, and goes by the table's order of columns.
   */
  static boolean drawsLikeTheEngine(Tokens tokens, Scan scan, Plan numbered) {
    int values = tokens.find(0, tokens.size(), 0, "VALUES");
    int end = tokens.find(values, tokens.size(), 0, "ON", "RETURNING");
    long rows =
        Math.max(
            1,
            IntStream.range(values, end)
                .filter(i -> tokens.is(i, "(") && tokens.get(i).depth() == 0)
                .count());
    Map<String, Long> counts =
        numbered.ids().stream().collect(Collectors.groupingBy(id -> id, Collectors.counting()));
    boolean conditional =
        !scan.draws.isEmpty()
            && tokens.has("CASE", "COALESCE", "NULLIF", "WHERE", "LIMIT", "AND", "OR");
    return !conditional
        && !tokens.has("OVERRIDING")
        && counts.values().stream().allMatch(count -> count == rows);
  }

  private Rewriter rewrite(Tokens tokens, Scan scan, Inserts.@Nullable Completion completion)
      throws RefusedSql {
    Rewriter rewriter = new Rewriter(tokens.sql());
    Map<Integer, Scan.Draw> draws = new HashMap<>();
    scan.draws.forEach(draw -> draws.put(draw.first(), draw));
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      Scan.Draw draw = draws.get(i);
      if (completion != null) {
        completion.before(i, rewriter, this::writeDefault);
      }
      if (completion != null && completion.replaces(i)) {
        rewriter.copyTo(token.begin());
        completion.replace(i, rewriter, this::writeDefault);
        rewriter.skipTo(token.end());
      } else if (draw != null) {
        rewriter.copyTo(token.begin());
        reserve(rewriter, draw);
        i = draw.last();
        rewriter.skipTo(tokens.get(i).end());
      } else if (token.kind() == Token.Kind.PARAMETER) {
        rewriter.copyTo(token.end());
        rewriter.countGiven();
      }
    }
    rewriter.copyTo(tokens.sql().length());
    return rewriter;
  }

  private void reserve(Rewriter into, Scan.Draw draw) throws RefusedSql {
    if (draw.sequence() == null || !sequences.contains(draw.sequence())) {
      throw Refusals.noSequence();
    }
    into.reserve(draw.sequence());
  }

  private void writeDefault(Rewriter into, String expression, String schema) throws RefusedSql {
    Tokens tokens = Tokens.of(expression);
    int copied = 0;
    for (Scan.Draw draw : new Scan(tokens, names, schema).draws) {
      into.append(expression.substring(copied, tokens.get(draw.first()).begin()));
      reserve(into, draw);
      copied = tokens.get(draw.last()).end();
    }
    into.append(expression.substring(copied));
  }

  @Override
  public @Nullable List<SqlColumn> columnsOrNull(String schema, String sql) {
    return source.columnsOrNull(schema, sql);
  }
}
