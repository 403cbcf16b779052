package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import net.sf.jsqlparser.statement.select.PlainSelect;
import org.jspecify.annotations.NullMarked;

/**
 * Completes the order of queries that take only some of their rows, so that all replicas take the
 * same. Where that is not possible the replicas compare what they found.
 */
@NullMarked
final class Limits {
  /** Types that cannot be sorted on PostgreSQL. */
  private static final Pattern UNSORTABLE =
      Pattern.compile("_?(json|xml|point|line|lseg|box|path|polygon|circle|xid|cid|void)");

  private static final String[] COMBINATIONS = {"UNION", "INTERSECT", "EXCEPT"};

  private final Tokens tokens;
  private final String schema;
  private final Names names;
  private final Analyzer.Source source;
  private final List<Tokens.Edit> edits = new ArrayList<>();
  private boolean outerTotal;
  private boolean open;

  /**
   * The statement with more order.
   *
   * @param total whether the rows of the whole query are in a total order
   * @param open whether the rows that some limit takes may depend on their physical order
   */
  record Result(String sql, boolean total, boolean open) {}

  private Limits(Tokens tokens, String schema, Names names, Analyzer.Source source) {
    this.tokens = tokens;
    this.schema = schema;
    this.names = names;
    this.source = source;
  }

  static boolean isLimit(Tokens tokens, int at) {
    if (tokens.is(at - 1, ".", "AS")) {
      return false;
    }
    return tokens.is(at, "LIMIT", "OFFSET")
        || (tokens.is(at, "FETCH") && tokens.is(at + 1, "FIRST", "NEXT"))
        || (tokens.is(at, "DISTINCT") && tokens.is(at + 1, "ON"));
  }

  static Result complete(Tokens tokens, String schema, Names names, Analyzer.Source source)
      throws RefusedSql {
    Limits limits = new Limits(tokens, schema, names, source);
    Set<Integer> seen = new HashSet<>();
    for (int i = 0; i < tokens.size(); i++) {
      if (isLimit(tokens, i) && seen.add(limits.start(i))) {
        limits.complete(limits.start(i));
      }
    }
    String completed = tokens.with(limits.edits);
    if (!limits.edits.isEmpty() && source.columnsOrNull(schema, completed) == null) {
      return new Result(tokens.sql(), false, true);
    }
    return new Result(completed, limits.outerTotal, limits.open);
  }

  /** Where the statement or the subquery begins to which a token belongs. */
  private int start(int at) {
    int first = at;
    while (first > 0 && tokens.get(first - 1).depth() >= tokens.get(at).depth()) {
      first--;
    }
    return first;
  }

  private void complete(int start) throws RefusedSql {
    int depth = tokens.get(start).depth();
    int end = start == 0 ? tokens.size() : tokens.closing(start - 1);
    if (tokens.is(start - 2, "EXISTS")) {
      return;
    }
    int select = tokens.find(start, end, depth, "SELECT");
    end =
        tokens.is(start, "INSERT") ? tokens.find(select, end, depth, "RETURNING", "CONFLICT") : end;
    end = tokens.is(end, "CONFLICT") ? end - 1 : end;
    if (select >= end
        || tokens.find(select, end, depth, "TIES") < end
        || (!scansOnlyTables(select, end))) {
      open = true;
      return;
    }
    boolean whole = start == 0 && tokens.is(0, "SELECT", "WITH");
    if (select == start
        && Orders.parsed(tokens.text(start, end)) instanceof PlainSelect plain
        && Orders.coversKey(plain, schema, source)) {
      outerTotal |= whole;
      return;
    }
    int order = tokens.find(select, end, depth, "ORDER");
    int at = tokens.find(select, end, depth, "LIMIT", "OFFSET", "FETCH", "FOR");
    List<String> keys = keyOfOnlyTable(tokens, select, Math.min(order, at), schema, source);
    boolean total = !keys.isEmpty();
    if (!total && (order < at || readsOnlyTables(select, Math.min(order, at)))) {
      List<Boolean> sortable = whole ? sortableColumns() : listedColumns(select, end);
      keys =
          IntStream.range(0, sortable.size())
              .filter(sortable::get)
              .mapToObj(i -> String.valueOf(i + 1))
              .toList();
      total = !keys.isEmpty() && keys.size() == sortable.size();
    }
    if (!keys.isEmpty()) {
      edits.add(
          tokens.append(at - 1, (order < at ? ", " : " ORDER BY ") + String.join(", ", keys)));
    }
    outerTotal |= whole && total;
    open |= !total;
  }

  /**
   * The primary key of a query's only table, if the query returns that table's rows one for one.
   *
   * @param end behind its WHERE clause
   */
  static List<String> keyOfOnlyTable(
      Tokens tokens, int select, int end, String schema, KnownTables tables) {
    int depth = tokens.get(select).depth();
    int from = tokens.find(select, end, depth, "FROM");
    Inserts.Target target = Inserts.target(tokens.list(), from + 1, schema, tables);
    TableInfo table = target.tableOrNull();
    boolean plain =
        from < end
            && tokens.find(select, from, depth, "DISTINCT", "(") == from
            && tokens.find(from, end, depth, "GROUP", "HAVING", "UNION", "INTERSECT", "EXCEPT")
                == end;
    if (table == null || !plain) {
      return List.of();
    }
    int where = tokens.find(from, end, depth, "WHERE");
    int extra = where - target.next() - (tokens.is(target.next(), "AS") ? 1 : 0);
    String name = tokens.get(where - 1).text();
    return extra > 1
        ? List.of()
        : table.primaryKey().stream().map(column -> name + "." + Dialect.quoted(column)).toList();
  }

  /** The rows of a function, a view or a subquery may come in an order that the caller expects. */
  private boolean readsOnlyTables(int select, int end) {
    int depth = tokens.get(select).depth();
    int from = tokens.find(select, end, depth, "FROM");
    return from < end
        && Inserts.target(tokens.list(), from + 1, schema, source).tableOrNull() != null
        && tokens.find(select, end, depth, COMBINATIONS) == end;
  }

  /**
   * Whether no part of a query gives its rows an order that a program can rely on. Subqueries,
   * views, windows and functions that return rows do, and the engine keeps it among rows that are
   * otherwise equal.
   */
  private boolean scansOnlyTables(int select, int end) throws RefusedSql {
    int depth = tokens.get(select).depth();
    int from = tokens.find(select, end, depth, "FROM");
    int where =
        tokens.find(from, end, depth, "WHERE", "GROUP", "ORDER", "LIMIT", "OFFSET", "FETCH", "FOR");
    for (int at = from; at < where; at = tokens.find(at + 1, where, depth, "JOIN", ",")) {
      if (Inserts.target(tokens.list(), at + 1, schema, source).tableOrNull() == null
          || isCommonTable(at + 1)) {
        return false;
      }
    }
    Tokens list = Tokens.of(tokens.text(select, from));
    Scan scan = new Scan(list, names, schema);
    return !list.has("OVER")
        && !scan.traits.contains(Trait.ROWS)
        && scan.routines.isEmpty()
        && tokens.find(select, end, depth, COMBINATIONS) == end;
  }

  private boolean isCommonTable(int name) {
    return IntStream.range(0, name)
        .anyMatch(at ->
            tokens.is(at - 1, "WITH", "RECURSIVE", ",")
                && tokens.is(at + 1, "AS", "(")
                && tokens.get(at).text().equalsIgnoreCase(tokens.get(name).text()));
  }

  private List<Boolean> sortableColumns() throws RefusedSql {
    List<SqlColumn> columns = source.columnsOrNull(schema, tokens.sql());
    return columns == null
        ? List.of()
        : columns.stream().map(each -> !UNSORTABLE.matcher(each.typeName()).matches()).toList();
  }

  private List<Boolean> listedColumns(int select, int end) {
    int depth = tokens.get(select).depth();
    int from = tokens.find(select, end, depth, "FROM");
    int count = 1;
    for (int i = select + 1; i < from; i++) {
      if (tokens.is(i, "[")
          || (tokens.is(i, "*")
              && tokens.get(i).depth() == depth
              && (i + 1 == from || tokens.is(i + 1, ",")))) {
        return List.of();
      }
      count += tokens.is(i, ",") && tokens.get(i).depth() == depth ? 1 : 0;
    }
    return Collections.nCopies(count, true);
  }
}
