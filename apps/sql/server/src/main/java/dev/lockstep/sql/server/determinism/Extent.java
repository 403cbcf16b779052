package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import net.sf.jsqlparser.expression.Expression;
import net.sf.jsqlparser.expression.JdbcParameter;
import net.sf.jsqlparser.expression.LongValue;
import net.sf.jsqlparser.expression.StringValue;
import net.sf.jsqlparser.expression.operators.conditional.AndExpression;
import net.sf.jsqlparser.expression.operators.relational.EqualsTo;
import net.sf.jsqlparser.schema.Column;
import net.sf.jsqlparser.schema.Table;
import net.sf.jsqlparser.statement.select.FromItem;
import net.sf.jsqlparser.statement.select.Join;
import net.sf.jsqlparser.statement.select.PlainSelect;

/**
 * How far a statement can reach. A limited one goes through one table at most, looks up rows of
 * others by their keys, and holds no rows on its way: it takes time in proportion to what somebody
 * has stored, and little memory. Any other may take both without end, however short it is.
 */
public final class Extent {
  /**
   * Bars and commas between texts that one statement puts together; each text may be as long as one
   * can be.
   */
  private static final int PARTS_MAX = 32;

  private static final int TABLES_MAX = 8;

  /** Words that bring in more rows than a statement's own. */
  private static final Set<String> REACHING =
      Set.of("JOIN", "USING", "UNION", "INTERSECT", "EXCEPT", "MINUS", "TABLE", "UNNEST");

  /** Words of what is known only when all rows were seen. */
  private static final Set<String> HOLDING =
      Set.of("GROUP", "OVER", "LISTAGG", "MEDIAN", "MODE", "HISTOGRAM");

  /** Words of what may go over a text more often than it has characters. */
  private static final Set<String> SEARCHING =
      Set.of("LIKE", "ILIKE", "REGEXP", "RLIKE", "SIMILAR", "HASH");

  /** Functions that make rows, as many as they are told, also where there is no FROM. */
  private static final Pattern MAKES_ROWS =
      Pattern.compile(
          "(?i)generate_s.*|unnest|string_to_table|aclexplode|ts_.*"
              + "|jsonb?_(array_elements|each|object_keys|path_query|.*recordset).*");

  private static final Pattern EXPONENT = Pattern.compile("^[0-9.]+[eE][+-]?[0-9]{4}");

  private Extent() {}

  /** Whether a statement that reads or changes rows is limited. */
  public static boolean isLimited(String sql, List<Token> tokens, String schema, KnownTables tables)
      throws RefusedSql {
    int query = -1;
    int parts = 0;
    boolean collects = false;
    boolean reaches = false;
    boolean holds = false;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      String word = token.kind() == Token.Kind.WORD ? token.upper() : "";
      collects |= word.startsWith("CONCAT") || word.startsWith("JSON") || word.startsWith("XML");
      // A number with an exponent has as many digits as it says, once something is added to it.
      boolean isHuge = token.kind() == Token.Kind.NUMBER && EXPONENT.matcher(token.text()).find();
      if (isHuge || SEARCHING.contains(word) || word.startsWith("REGEXP_") || token.isSymbol("~")) {
        return false;
      }
      boolean isCall = token.isName() && i + 1 < tokens.size() && tokens.get(i + 1).isSymbol("(");
      if (isCall && MAKES_ROWS.matcher(token.bare()).matches()) {
        return false;
      }
      parts += token.isSymbol("|") || collects && token.isSymbol(",") ? 1 : 0;
      if (word.equals("SELECT")) {
        if (query >= 0 || token.depth() > 0) {
          return false;
        }
        query = i;
      }
      holds |=
          HOLDING.contains(word)
              || word.endsWith("_AGG")
              || word.endsWith("ARRAYAGG")
              || word.endsWith("OBJECTAGG")
              || word.startsWith("PERCENTILE")
              || word.equals("DISTINCT") && i + 1 < tokens.size() && !tokens.get(i + 1).is("FROM");
      reaches |=
          REACHING.contains(word)
              || word.equals("FROM")
                  && i > 1
                  && token.depth() == 0
                  && !tokens.get(i - 1).is("DISTINCT");
    }
    if (parts > PARTS_MAX) {
      return false;
    }
    if (!reaches) {
      return true;
    }
    if (query < 0 || holds) {
      return false;
    }
    String text = sql.substring(tokens.get(query).begin(), end(tokens));
    return Orders.parsed(text) instanceof PlainSelect select && isLimited(select, schema, tables);
  }

  /** Without the {@code WITH DATA} that may follow the query of a new table. */
  private static int end(List<Token> tokens) {
    int last = tokens.size() - 1;
    return tokens.get(last).is("DATA") && tokens.get(last - 1).is("WITH")
        ? tokens.get(last - 2).end()
        : tokens.get(last).end();
  }

  private static boolean isLimited(PlainSelect select, String schema, KnownTables tables) {
    List<FromItem> items = new ArrayList<>();
    List<Expression> conditions = new ArrayList<>();
    split(select.getWhere(), conditions);
    if (select.getFromItem() != null) {
      items.add(select.getFromItem());
    }
    for (Join join : select.getJoins() == null ? List.<Join>of() : select.getJoins()) {
      items.add(join.getFromItem());
      Collection<Expression> on = join.getOnExpressions();
      if (on != null) {
        on.forEach(each -> split(each, conditions));
      }
    }
    List<Source> sources = new ArrayList<>();
    for (FromItem item : items) {
      Source source = item instanceof Table table ? source(table, schema, tables) : null;
      if (source == null || sources.size() == TABLES_MAX) {
        return false;
      }
      sources.add(source);
    }
    return sources.size() < 2
        || sources.stream().anyMatch(first -> isReached(first, sources, conditions));
  }

  /**
   * A table of a query.
   *
   * @param name by which columns may name it, as stored
   */
  private record Source(String name, TableInfo table) {
    boolean has(String column) {
      return table.columns().stream().anyMatch(each -> each.name().equals(column));
    }
  }

  private static Source source(Table table, String schema, KnownTables tables) {
    TableInfo info =
        tables.findOrNull(
            table.getSchemaName() == null
                ? schema.isEmpty() ? Dialect.DEFAULT_SCHEMA : schema
                : Orders.stored(table.getSchemaName()),
            Orders.stored(table.getName()));
    String name = table.getAlias() == null ? table.getName() : table.getAlias().getName();
    return info == null ? null : new Source(Orders.stored(name), info);
  }

  private static void split(Expression conditionOrNull, List<Expression> into) {
    if (conditionOrNull instanceof AndExpression and) {
      split(and.getLeftExpression(), into);
      split(and.getRightExpression(), into);
    } else if (conditionOrNull != null) {
      into.add(conditionOrNull);
    }
  }

  /** Whether each row of one table leads to one row at most of each other. */
  private static boolean isReached(
      Source first, List<Source> sources, List<Expression> conditions) {
    Set<Source> known = new HashSet<>(List.of(first));
    boolean more = true;
    while (more) {
      more = false;
      for (Source next : sources) {
        if (!known.contains(next) && isLookedUp(next, known, sources, conditions)) {
          known.add(next);
          more = true;
        }
      }
    }
    return known.size() == sources.size();
  }

  private static boolean isLookedUp(
      Source table, Set<Source> known, List<Source> sources, List<Expression> conditions) {
    Set<String> given = new HashSet<>();
    for (Expression condition : conditions) {
      if (condition instanceof EqualsTo equal) {
        Expression left = equal.getLeftExpression();
        Expression right = equal.getRightExpression();
        addIfGiven(left, right, table, known, sources, given);
        addIfGiven(right, left, table, known, sources, given);
      }
    }
    return !table.table.primaryKey().isEmpty() && given.containsAll(table.table.primaryKey());
  }

  private static void addIfGiven(
      Expression of,
      Expression by,
      Source table,
      Set<Source> known,
      List<Source> sources,
      Set<String> given) {
    if (!(of instanceof Column column) || !table.equals(sourceOrNull(column, sources))) {
      return;
    }
    boolean isKnown =
        by instanceof JdbcParameter
            || by instanceof LongValue
            || by instanceof StringValue
            || by instanceof Column other && known.contains(sourceOrNull(other, sources));
    if (isKnown) {
      given.add(Orders.stored(column.getColumnName()));
    }
  }

  private static Source sourceOrNull(Column column, List<Source> sources) {
    String of = column.getTable() == null ? null : column.getTable().getName();
    String name = Orders.stored(column.getColumnName());
    List<Source> found =
        sources.stream()
            .filter(each -> of == null ? each.has(name) : each.name.equals(Orders.stored(of)))
            .toList();
    return found.size() == 1 ? found.get(0) : null;
  }
}
