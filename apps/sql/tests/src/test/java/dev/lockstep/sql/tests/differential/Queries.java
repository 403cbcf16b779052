package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates queries with every clause of SELECT. */
final class Queries {
  /** A FROM clause and the columns that it provides. */
  private record From(String sql, List<Column> scope) {}

  private static final List<Type> VOLATILE_TYPES =
      List.of(Type.DATE, Type.TIMESTAMP, Type.TIMESTAMPTZ, Type.UUID, Type.DOUBLE);

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;

  Queries(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  void next() {
    From from = from();
    Expressions values = new Expressions(dice, from.scope, dice.percent(40));
    both.run(
        switch (dice.below(16)) {
          case 0, 1 -> star();
          case 2, 3, 4 -> grouped(from);
          case 5 -> window(from, values);
          case 6 -> setOperation(from, values);
          case 7 -> commonTable(from, values);
          case 8 -> subquery(from, values);
          case 9 -> withoutTable();
          case 10 -> orderedAggregate(from, values);
          default -> projection(from, values);
        });
  }

  private From relation(String alias) {
    if (!schema.views.isEmpty() && dice.percent(15)) {
      Schema.View view = dice.pick(schema.views);
      return new From(view.name() + " " + alias, Expressions.scope(alias + ".", view.columns()));
    } else if (dice.percent(4)) {
      return new From(
          "(values (1, 'a'), (2, %s), (2, null)) %s (n, s)"
              .formatted(Type.TEXT.literal(dice), alias),
          List.of(new Column(alias + ".n", Type.INT), new Column(alias + ".s", Type.TEXT)));
    }
    Table table = dice.pick(schema.tables);
    String source =
        dice.percent(90)
            ? table.toString()
            : "(select * from %s where %s)"
                .formatted(
                    table,
                    new Expressions(dice, Expressions.scope("", table.columns), false)
                        .predicate(0));
    return new From(
        source + dice.oneOf(" ", " as ") + alias, Expressions.scope(alias + ".", table.columns));
  }

  private From from() {
    From left = relation("a");
    if (dice.percent(70)) {
      return left;
    }
    From right = relation("b");
    String on = link(left, right);
    String join =
        switch (dice.below(8)) {
          case 0 -> dice.oneOf(" cross join ", ", ") + right.sql;
          case 1 ->
              (on.contains("b.") ? dice.oneOf(" right", " full") : " right")
                  + " join "
                  + right.sql
                  + " on "
                  + on;
          case 2 ->
              " left join lateral (select b.* from %s where %s) b on true".formatted(right.sql, on);
          default -> dice.oneOf(" join ", " left join ") + right.sql + " on " + on;
        };
    return new From(
        left.sql + join, Stream.concat(left.scope.stream(), right.scope.stream()).toList());
  }

  private String link(From left, From right) {
    Column column = new Expressions(dice, left.scope, false).ordered();
    return column == null
        ? "1 = 1"
        : column.name + " = " + new Expressions(dice, right.scope, false).column(column.type);
  }

  private String where(Expressions values) {
    return dice.percent(60) ? " where " + values.predicate(2) : "";
  }

  private String direction() {
    return dice.oneOf("", "", " asc", " desc", " nulls first", " desc nulls last");
  }

  private String limit() {
    int rows = dice.below(5);
    return switch (dice.below(5)) {
      case 0 -> " limit " + rows + " offset " + dice.below(3);
      case 1 -> " offset " + dice.below(3) + " rows fetch next " + (rows + 1) + " rows only";
      case 2 -> " limit " + Type.parameter(Integer.toString(rows));
      case 3 -> " offset 1 rows";
      default -> " limit " + rows;
    };
  }

  /** Adds ORDER BY and LIMIT to a query, and works out what they leave open. */
  private Sql ordered(String query, int columns) {
    int sorted = dice.percent(35) ? 0 : dice.percent(60) ? columns : dice.between(1, columns);
    String text =
        query
            + (sorted == 0 ? "" : " order by ")
            + IntStream.rangeClosed(1, sorted)
                .mapToObj(i -> i + direction())
                .collect(Collectors.joining(", "));
    if (sorted > 0 && dice.percent(8)) {
      return Sql.query(text + " fetch first 2 rows with ties").sorted(sorted);
    } else if (dice.percent(65)) {
      return Sql.query(text).sorted(sorted);
    }
    Sql limited = Sql.query(text + limit()).sorted(sorted);
    return sorted == columns ? limited : limited.anyRows();
  }

  private Sql star() {
    Table table = dice.pick(schema.tables);
    Expressions values = new Expressions(dice, Expressions.scope("", table.columns), true);
    String query = "select * from " + table + where(values);
    Column key = table.simpleKey();
    Sql sql =
        switch (dice.below(7)) {
          case 0 -> Sql.query(query + limit()).anyRows();
          case 1 ->
              Sql.query(query + dice.oneOf(" for update", " for update nowait", " for share"));
          case 2 -> Sql.query("table " + table);
          case 3, 4 ->
              key == null
                  ? Sql.query(query)
                  : Sql.query(
                          "select "
                              + key.name
                              + ", t.* from "
                              + table
                              + " t"
                              + where(values)
                              + " order by 1"
                              + direction()
                              + limit())
                      .sorted(1);
          case 5 ->
              key == null
                  ? Sql.query(query)
                  : Sql.query(
                      "select x.%s from %s x %s"
                          .formatted(
                              key.name,
                              table,
                              dice.oneOf(
                                      "join %s y using (" + key.name + ")",
                                      "natural join (select " + key.name + " from %s) y")
                                  .formatted(table)));
          default -> Sql.query(query);
        };
    return sql.showing(table);
  }

  private Sql projection(From from, Expressions values) {
    int columns = dice.between(1, 4);
    List<String> list = new ArrayList<>();
    for (int i = 0; i < columns; i++) {
      Column column = values.ordered();
      list.add(
          values.of(column == null || dice.percent(20) ? Type.common(dice) : column.type, 2)
              + dice.maybe(40, " as " + dice.oneOf("x" + i, "\"Label " + i + "\"")));
    }
    String rest = String.join(", ", list) + " from " + from.sql + where(values);
    Column key = values.ordered();
    if (key != null && dice.percent(6)) {
      return Sql.query(
              "select distinct on (%s) %s, %s order by %s"
                  .formatted(key.name, key.name, rest, key.name))
          .sorted(1)
          .anyRows();
    }
    return ordered("select " + dice.oneOf("", "", "", "distinct ", "all ") + rest, columns);
  }

  private String aggregate(Expressions values) {
    String call =
        switch (dice.below(7)) {
          case 0 -> "count(*)";
          case 1 -> "count(" + dice.maybe(50, "distinct ") + values.column(Type.common(dice)) + ")";
          case 2, 3 ->
              dice.oneOf("sum(", "avg(")
                  + values.of(dice.pick(List.of(Type.INT, Type.BIGINT, Type.DECIMAL)), 1)
                  + ")";
          case 4 -> dice.oneOf("bool_and(", "bool_or(") + values.predicate(0) + ")";
          default ->
              dice.oneOf("min(", "max(")
                  + values.of(dice.pick(List.of(Type.INT, Type.TEXT, Type.DATE, Type.DOUBLE)), 1)
                  + ")";
        };
    return call + (dice.percent(12) ? " filter (where " + values.predicate(0) + ")" : "");
  }

  private Sql grouped(From from) {
    // With parameters, engines would not see that two expressions are the same.
    Expressions values = new Expressions(dice, from.scope, false);
    Column column = values.ordered();
    String aggregates = aggregate(values) + ", " + aggregate(values);
    String source = " from " + from.sql + where(new Expressions(dice, from.scope, true));
    if (column == null || dice.percent(25)) {
      return Sql.query("select " + aggregates + source);
    }
    String key = dice.percent(70) ? column.name : "(" + values.predicate(0) + ")";
    String groups =
        dice.percent(20)
            ? dice.oneOf("rollup (%s)", "cube (%s)", "grouping sets ((%s), ())").formatted(key)
            : key;
    return ordered(
        "select "
            + key
            + ", "
            + aggregates
            + source
            + " group by "
            + groups
            + dice.maybe(30, " having count(*) > " + dice.below(3)),
        3);
  }

  private Sql orderedAggregate(From from, Expressions values) {
    String text = values.column(Type.TEXT);
    String number = values.column(Type.INT);
    String call =
        switch (dice.below(4)) {
          case 0 -> "array_agg(%s order by %<s + 0)".formatted(number);
          case 1 -> "string_agg(%s, ',' order by %<s || '')".formatted(text);
          case 2 -> "percentile_disc(0.5) within group (order by %s + 0)".formatted(number);
          default -> "cardinality(array_agg(" + number + "))";
        };
    return Sql.query("select " + call + " from " + from.sql + where(values));
  }

  /** Rows that tie in the window's order are equal in the result, so their order cannot show. */
  private Sql window(From from, Expressions values) {
    Column key = values.ordered();
    if (key == null) {
      return projection(from, values);
    }
    Column part = values.ordered();
    String call =
        dice.oneOf(
                "rank()",
                "dense_rank()",
                "row_number()",
                "ntile(3)",
                "lag(%s)",
                "lead(%s)",
                "first_value(%s)",
                "count(%s)")
            .formatted(key.name);
    String window =
        dice.maybe(50, "partition by " + part.name + " ") + "order by " + key.name + direction();
    String shown = key.name + (window.startsWith("partition") ? ", " + part.name : ", 0");
    if (call.startsWith("count")) {
      window +=
          dice.oneOf(
              "",
              " rows between 1 preceding and current row",
              " groups between current row and 1 following");
    }
    boolean named = dice.percent(30);
    return ordered(
        "select %s, %s over %s as w from %s%s%s%s"
            .formatted(
                shown,
                call,
                named ? "win" : "(" + window + ")",
                from.sql,
                where(values),
                named ? " window win as (" + window + ")" : "",
                dice.maybe(0, " qualify rank() over (order by " + key.name + ") < 3")),
        3);
  }

  private Sql setOperation(From from, Expressions values) {
    From other = relation("c");
    Expressions others = new Expressions(dice, other.scope, true);
    Type type = Type.common(dice);
    String operator = dice.oneOf("union", "union all", "intersect", "except", "except all");
    return ordered(
        dice.oneOf(
                "select %s from %s%s %s select %s from %s%s",
                "(select %s from %s%s) %s (select %s from %s%s)")
            .formatted(
                values.of(type, 1),
                from.sql,
                where(values),
                operator,
                others.of(type, 1),
                other.sql,
                where(others)),
        1);
  }

  private Sql commonTable(From from, Expressions values) {
    if (dice.percent(25)) {
      return ordered(
          "with recursive r (n) as (select 1 union all select n + 1 from r where n < %d) select n, (select count(*) from %s) from r"
              .formatted(dice.between(1, 6), from.sql),
          2);
    }
    return ordered(
        "with q (x) as %s(select %s from %s%s) select x, count(*) from q group by x"
            .formatted(
                dice.maybe(30, "materialized "),
                values.of(Type.common(dice), 1),
                from.sql,
                where(values)),
        2);
  }

  private Sql subquery(From from, Expressions values) {
    From inner = relation("c");
    Type type = Type.common(dice);
    String outer = values.column(type);
    String column = new Expressions(dice, inner.scope, false).column(type);
    String correlated = " from " + inner.sql + " where " + link(inner, from);
    String condition =
        switch (dice.below(6)) {
          case 0 ->
              dice.maybe(40, "not ")
                  + "exists (select 1"
                  + correlated
                  + dice.maybe(30, " limit 1")
                  + ")";
          case 1 ->
              outer
                  + dice.oneOf(" in", " not in")
                  + " (select "
                  + column
                  + " from "
                  + inner.sql
                  + ")";
          case 2 ->
              outer
                  + dice.oneOf(" > all", " <= any", " = some")
                  + " (select "
                  + column
                  + " from "
                  + inner.sql
                  + ")";
          case 3 ->
              outer + " = (select " + column + " from " + inner.sql + " order by 1 desc limit 1)";
          case 4 ->
              outer
                  + " in (select x from (select "
                  + column
                  + " as x from "
                  + inner.sql
                  + " order by 1 limit 3) l)";
          default -> values.predicate(1);
        };
    return ordered(
        "select %s, (select count(*)%s) from %s where %s"
            .formatted(outer, correlated, from.sql, condition),
        2);
  }

  private Sql withoutTable() {
    if (dice.has(Dice.Feature.VOLATILE_FUNCTIONS) && dice.percent(60)) {
      String value =
          Expressions.volatileValue(dice, dice.pick(VOLATILE_TYPES)) + dice.maybe(50, " as v");
      return Sql.query(
          switch (dice.below(4)) {
            case 0 -> "select " + value + " from " + dice.pick(schema.tables);
            case 1 -> "select generate_series(1, 3), %s".formatted(value);
            default -> "select " + value;
          });
    }
    return Sql.query(
        switch (dice.below(6)) {
          case 0 ->
              "values (1, %s), (2, %s)".formatted(Type.TEXT.literal(dice), Type.TEXT.literal(dice));
          case 1 ->
              dice.oneOf(
                  "select 1 / 0",
                  "select cast('x' as int)",
                  "select * from missing",
                  "select missing_function(1)",
                  "select missing_column");
          case 2 -> "select array[[1, 2], [3, 4]], x from generate_series(1, 3) x";
          case 3 -> "/* a; comment */ select 1 as \"now()\" -- and 'another";
          default -> "select " + Type.any(dice).literal(dice) + ", " + Type.any(dice).literal(dice);
        });
  }
}
