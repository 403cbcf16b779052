package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Generates INSERT, UPDATE, DELETE and MERGE statements whose effect does not depend on the order
 * of rows, and compares the changed tables after each.
 */
final class Changes {
  private static final int ROWS_MAX = 20;

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;
  private int explicitIds;

  Changes(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  void next() {
    Table table = dice.pick(schema.tables);
    int rows = table.contents.rows().size();
    switch (rows > ROWS_MAX ? 0 : rows < 3 ? 19 : dice.below(20)) {
      case 0, 1 -> delete(table);
      case 2, 3, 4, 5 -> update(table);
      case 6 -> updateKey(table);
      case 7 -> updateFromOther(table);
      case 8, 9 -> upsert(table);
      case 10 -> merge(table);
      case 11, 12 -> insertSelect(table);
      default -> insert(table);
    }
  }

  /**
   * @param gapless whether each value taken from a sequence ends up in the table
   */
  private void run(Table table, Sql sql, boolean gapless) {
    boolean succeeded = both.run(sql.showing(table));
    Answer answer = both.last();
    if (!succeeded || !gapless) {
      table
          .columns(column -> column.counter != null)
          .forEach(column -> column.counter.mayHaveSkipped());
    }
    if (both.isAborted()) {
      return;
    }
    both.compare(table, succeeded);
    if (!sql.text.startsWith("insert")) {
      schema.withDescendants(table).stream().skip(1).forEach(both::compare);
    } else if (succeeded) {
      both.checkStored(table, answer);
    }
  }

  /** Sometimes makes a change return rows. */
  private Sql returning(String change) {
    if (dice.percent(80)) {
      return Sql.change(change);
    }
    return Sql.change(
        dice.percent(75)
            ? change + " returning *"
            : "with changed as (" + change + " returning *) select * from changed");
  }

  private Expressions over(String prefix, Table table) {
    return new Expressions(dice, Expressions.scope(prefix, table.columns), dice.percent(40));
  }

  private List<Column> insertedColumns(Table table) {
    List<Column> chosen =
        table.columns(column ->
            !column.generated
                && dice.percent(
                    column.counter != null
                        ? 15
                        : column.hasDefault ? 40 : column.notNull ? 99 : 85));
    return chosen.isEmpty() ? List.of(table.columns.get(0)) : chosen;
  }

  private String value(Column column, boolean parameters) {
    String literal;
    if (column.counter != null && !column.counter.name.isEmpty() && dice.percent(60)) {
      return Sequences.nextValue(dice, column.counter);
    } else if (column.open && column.type.isInteger()) {
      literal = Integer.toString(--explicitIds);
    } else if (column.open && dice.percent(70)) {
      return Expressions.volatileValue(dice, column.type);
    } else if (dice.percent(column.notNull ? 1 : 12)) {
      return "null";
    } else if (column.type == Type.ENUM) {
      return "'" + dice.pick(column.userType.labels) + "'";
    } else if (column.references != null && dice.percent(97)) {
      Column key = column.references.simpleKey();
      literal =
          key == null
              ? "null"
              : String.valueOf(dice.pick(column.references.contents.column(key.label())));
    } else if (column.key && column.type.isInteger()) {
      literal = Integer.toString(dice.below(200));
    } else if (column.key && column.type == Type.TEXT) {
      literal = "'" + dice.oneOf("k", "K", "é") + dice.below(100) + "'";
    } else {
      literal = column.type.literal(dice);
    }
    return parameters ? Type.parameter(literal) : literal;
  }

  /** Rows for VALUES. With {@code existingKey}, the first may have the key of a stored row. */
  private String rows(Table table, List<Column> columns, boolean existingKey) {
    boolean parameters = dice.percent(35);
    int descendingFrom = dice.percent(30) ? dice.between(5, 200) : -1;
    List<String> rows = new ArrayList<>();
    for (int row = 0, count = dice.between(1, 4); row < count; row++) {
      List<String> values = new ArrayList<>();
      for (Column column : columns) {
        if (column == table.simpleKey() && existingKey && row == 0) {
          values.add(storedKey(table));
        } else if (column == table.simpleKey() && column.references == null && descendingFrom > 0) {
          values.add(Integer.toString(descendingFrom - row));
        } else {
          values.add(column.hasDefault && dice.percent(25) ? "default" : value(column, parameters));
        }
      }
      rows.add("(" + String.join(", ", values) + ")");
    }
    return String.join(", ", rows);
  }

  private String storedKey(Table table) {
    return Objects.toString(dice.pick(table.contents.column(table.simpleKey().label())), "1");
  }

  void insert(Table table) {
    List<Column> columns = insertedColumns(table);
    String into = "insert into " + table;
    if (dice.percent(3)) {
      run(table, returning(into + " default values"), true);
      return;
    } else if (columns.size() == 1 && columns.get(0).type.isInteger() && !columns.get(0).open) {
      run(
          table,
          returning(
              "%s (%s) values (generate_series(%d, %<d + 2))"
                  .formatted(into, columns.get(0).name, dice.below(200))),
          true);
      return;
    }
    String names =
        columns.equals(table.columns) && dice.percent(50) ? "" : " (" + Table.names(columns) + ")";
    boolean overriding =
        columns.stream().anyMatch(column -> column.counter != null) && dice.percent(50);
    String text =
        into
            + names
            + (overriding ? " overriding system value" : "")
            + " values "
            + rows(table, columns, false);
    if (dice.percent(12)) {
      Sql sql = Sql.change(text);
      sql.generatedKeys =
          dice.some(table.columns, 2).stream()
              .map(column -> Schema.unquoted(column.name))
              .toArray(String[]::new);
      run(table, sql, true);
    } else {
      run(table, returning(text), true);
    }
  }

  private void insertSelect(Table table) {
    List<Column> columns = insertedColumns(table);
    Table source = dice.pick(schema.tables);
    Expressions values = over("s.", source);
    boolean single =
        dice.percent(35)
            || source.contents.rows().size() > ROWS_MAX
            || columns.stream().anyMatch(column -> column.open && column.type.isInteger());
    List<String> list = new ArrayList<>();
    for (Column column : columns) {
      if (single || column.open || column.references != null || column.type == Type.ENUM) {
        list.add(value(column, false));
      } else if (column.key && column.type.isInteger() && source.simpleKey() != null) {
        list.add("mod(s." + source.simpleKey().name + " + " + dice.below(500) + ", 997)");
      } else {
        list.add(values.of(column.type, 1));
      }
    }
    String from =
        single
            ? " where not exists (select 1 from " + source + " s where " + values.predicate(0) + ")"
            : " from " + source + " s where " + values.predicate(1);
    run(
        table,
        returning(
                "insert into %s (%s) select %s%s"
                    .formatted(table, Table.names(columns), String.join(", ", list), from))
            .scanning(),
        true);
  }

  /** Columns that no unique key or foreign key covers, so that rows can change in any order. */
  private static List<Column> freeColumns(Table table) {
    return table.columns(
        column -> !column.key && !column.generated && !(column.open && column.type.isInteger()));
  }

  private String assignments(Table table, Expressions values) {
    return dice.some(freeColumns(table), 2).stream()
        .map(column ->
            column.name
                + " = "
                + (dice.percent(8)
                    ? "default"
                    : column.open || column.type == Type.ENUM || dice.percent(40)
                        ? value(column, dice.percent(40))
                        : values.of(column.type, 2)))
        .collect(Collectors.joining(", "));
  }

  private String condition(Table table, Expressions values) {
    if (table.simpleKey() != null && dice.percent(35)) {
      return " where " + table.simpleKey().name + " = " + Type.parameter(storedKey(table));
    }
    return dice.percent(88) ? " where " + values.predicate(1) : "";
  }

  private void update(Table table) {
    if (freeColumns(table).isEmpty()) {
      updateKey(table);
      return;
    }
    Expressions values = over("", table);
    run(
        table,
        returning(
                "update " + table + " set " + assignments(table, values) + condition(table, values))
            .scanning(),
        true);
  }

  /**
   * No new key equals an old key of a row that changes too, so the order of rows does not matter.
   */
  private void updateKey(Table table) {
    Column key =
        dice.pick(table.columns(column -> column.key && !column.open || column.counter != null));
    if (key == null) {
      insert(table);
      return;
    }
    String change;
    if (key.counter != null) {
      change = "default" + condition(table, over("", table));
    } else if (key.type.isInteger() && key.references == null && dice.percent(50)) {
      change = key.name + " + 1000 where " + key.name + " between 0 and " + dice.below(200);
    } else {
      change = value(key, false) + condition(table, over("", table));
    }
    run(table, returning("update " + table + " set " + key.name + " = " + change).scanning(), true);
  }

  private Table otherWithKey(Table table) {
    return dice.pick(
        schema.tables.stream()
            .filter(other -> other != table && other.simpleKey() != null)
            .toList());
  }

  /** Joins on the key of the other table, so that each row has one match at most. */
  private void updateFromOther(Table table) {
    Table other = otherWithKey(table);
    Column target =
        dice.pick(
            freeColumns(table).stream()
                .filter(column -> !column.open && column.type != Type.ENUM)
                .toList());
    if (other == null || target == null) {
      update(table);
      return;
    }
    String match = "s." + other.simpleKey().name + " = " + over("t.", table).column(Type.INT);
    String value = over("s.", other).of(target.type, 1);
    run(
        table,
        Sql.change(
                "update "
                    + table
                    + " t set "
                    + target.name
                    + " = "
                    + (dice.percent(70)
                        ? value + " from " + other + " s where " + match
                        : "(select %s from %s s where %s)".formatted(value, other, match)))
            .scanning(),
        true);
  }

  private void delete(Table table) {
    Table other = otherWithKey(table);
    if (other != null && dice.percent(25)) {
      String match =
          other
              + " s where s."
              + other.simpleKey().name
              + " = "
              + over("t.", table).column(Type.INT);
      run(
          table,
          Sql.change(
                  "delete from "
                      + table
                      + " t"
                      + (dice.percent(50)
                          ? " using " + match
                          : " where exists (select 1 from " + match + ")"))
              .scanning(),
          true);
    } else {
      run(
          table,
          returning("delete from " + table + condition(table, over("", table))).scanning(),
          true);
    }
  }

  private void upsert(Table table) {
    Column key = table.simpleKey();
    List<Column> columns = insertedColumns(table);
    if (key != null && !columns.contains(key)) {
      insert(table);
      return;
    }
    String target = table + " as t" + " (" + Table.names(columns) + ")";
    String values = " values " + rows(table, columns, true);
    Column changed = dice.pick(freeColumns(table));
    if (key == null || changed == null || dice.percent(30)) {
      run(table, returning("insert into " + target + values + " on conflict do nothing"), false);
    } else {
      run(
          table,
          returning(
              "insert into %s%s on conflict (%s) do update set %s = excluded.%<s%s"
                  .formatted(
                      target,
                      values,
                      key.name,
                      changed.name,
                      dice.maybe(30, " where " + over("t.", table).predicate(0)))),
          false);
    }
  }

  private void merge(Table table) {
    Column key = table.simpleKey();
    if (key == null) {
      insert(table);
      return;
    }
    Table other = otherWithKey(table);
    String source =
        other != null && dice.percent(30)
            ? "(select %s as k from %s order by 1 limit 4) s"
                .formatted(other.simpleKey().name, other)
            : "(values (%s), (%d)) s (k)".formatted(storedKey(table), dice.between(200, 400));
    Expressions values = over("t.", table);
    List<Column> columns =
        insertedColumns(table).stream()
            .filter(column -> !(column.open && column.type.isInteger()))
            .toList();
    String text = "merge into " + table + " t using " + source + " on t." + key.name + " = s.k";
    // With a delete, a unique value could be freed before or after another row takes it.
    if (columns.isEmpty() || dice.percent(25)) {
      text += " when matched and " + values.predicate(0) + " then delete";
      columns = List.of();
    }
    if (!freeColumns(table).isEmpty()) {
      text += " when matched then update set " + assignments(table, values);
    }
    if (!columns.isEmpty()) {
      text +=
          " when not matched then insert ("
              + Table.names(columns)
              + ") values ("
              + columns.stream()
                  .map(column -> column == key ? "s.k" : value(column, false))
                  .collect(Collectors.joining(", "))
              + ")";
    }
    run(table, Sql.change(text).scanning(), false);
  }
}
