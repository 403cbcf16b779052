package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.List;

/** Generates the forms of ALTER TABLE, and compares the table after each. */
final class Alterations {
  private static final int COLUMNS_MAX = 8;

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;
  private final Tables tables;

  Alterations(Dice dice, Schema schema, Comparison both, Tables tables) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
    this.tables = tables;
  }

  void next() {
    Table table = dice.pick(schema.tables);
    Column column = dice.pick(table.columns);
    Column numbered = dice.pick(table.columns(each -> each.open && each.type.isInteger()));
    int choice = dice.below(numbered == null ? 15 : 20);
    switch (choice < 4 && !dice.has(Dice.Feature.RENAMES) ? choice + 4 : choice) {
      case 0 -> rename(table);
      case 1, 2 ->
          rename(
              table,
              table.primaryKey.isEmpty() || dice.percent(60) ? column : table.primaryKey.get(0));
      case 3 -> renameConstraint(table);
      case 4, 5 -> addColumn(table);
      case 6 -> dropColumn(table, column);
      case 7, 8 -> changeType(table, column);
      case 9 -> changeDefault(table, column);
      case 10 -> changeNullability(table, column);
      case 11 -> addConstraint(table);
      case 12 -> dropConstraint(table);
      case 13 -> changePrimaryKey(table);
      case 14 -> option(table, column);
      default -> changeCounter(table, numbered);
    }
    both.compare(table);
  }

  private boolean alter(Table table, String action) {
    return both.define(
        "alter table "
            + dice.maybe(10, "if exists ")
            + dice.maybe(10, "only ")
            + table
            + " "
            + action);
  }

  private boolean alter(Table table, Column column, String action) {
    return alter(table, "alter " + dice.maybe(85, "column ") + column.name + " " + action);
  }

  private void rename(Table table) {
    String target = dice.pick(schema.schemas);
    if (target != null && dice.percent(40)) {
      if (alter(table, "set schema " + target)) {
        for (Column column :
            table.columns(
                each -> each.counter != null && each.counter.owned && !each.isIdentity())) {
          column.counter.name = target + "." + Schema.withoutSchema(column.counter.name);
        }
        table.schema = target + ".";
      }
      return;
    }
    String name = schema.newName("t");
    if (alter(table, "rename to " + "" + name)) {
      table.name = name;
    }
  }

  private void rename(Table table, Column column) {
    String name = schema.newColumnName(table);
    if (alter(table, "rename column " + column.name + " to " + name)) {
      column.name = name;
    }
  }

  private void renameConstraint(Table table) {
    String old = dice.pick(table.constraints);
    String name = schema.newName("k");
    if (old == null) {
      addConstraint(table);
    } else if (alter(table, "rename constraint " + old + " to " + name)) {
      table.constraints.set(table.constraints.indexOf(old), name);
    }
  }

  private void addColumn(Table table) {
    if (table.columns.size() >= COLUMNS_MAX) {
      dropColumn(table, dice.pick(table.columns));
      return;
    }
    Tables.Definition added = tables.column(table);
    Column column = added.column();
    int position = table.columns.size();
    String place =
        position == table.columns.size()
            ? ""
            : position == 0 ? " first" : " before " + table.columns.get(position).name;
    if (alter(
        table, "add " + dice.oneOf("", "column ", "column if not exists ") + added.sql() + place)) {
      table.columns.add(position, column);
      tables.registerSerial(column);
      both.compare(table, true);
    } else if (column.counter != null) {
      column.counter.mayHaveSkipped();
    }
  }

  private void dropColumn(Table table, Column column) {
    // With CASCADE, PostgreSQL would drop generated columns too.
    boolean cascade = table.columns(each -> each.generated).isEmpty() && dice.percent(50);
    if (table.columns.size() < 3) {
      addColumn(table);
    } else if (alter(
        table,
        "drop column "
            + dice.maybe(20, "if exists ")
            + column.name
            + (cascade ? " cascade" : ""))) {
      table.columns.remove(column);
      schema.forgetSerial(column);
      if (table.primaryKey.contains(column)) {
        table.primaryKey.clear();
      }
    }
  }

  private void changeType(Table table, Column column) {
    Type target =
        switch (column.type) {
          case INT ->
              column.key || column.open
                  ? Type.BIGINT
                  : dice.pick(List.of(Type.BIGINT, Type.DECIMAL, Type.TEXT, Type.DOUBLE));
          case BIGINT, DECIMAL ->
              column.key || column.open ? column.type : dice.pick(List.of(Type.INT, Type.TEXT));
          case TEXT -> column.key || dice.percent(70) ? Type.TEXT : Type.INT;
          case DATE -> column.open ? Type.DATE : Type.TIMESTAMP;
          case TIMESTAMP ->
              column.open
                  ? Type.TIMESTAMPTZ
                  : dice.pick(List.of(Type.DATE, Type.TIMESTAMPTZ, Type.TEXT));
          case TIMESTAMPTZ -> Type.TIMESTAMP;
          default -> column.open ? column.type : Type.TEXT;
        };
    String type =
        target == Type.TEXT && dice.percent(50) ? dice.oneOf("varchar(200)", "text") : target.sql();
    String using =
        dice.maybe(
            column.open || column.generated ? 0 : 60,
            " using cast(" + column.name + " as " + type + ")");
    if (alter(table, column, dice.oneOf("set data type ", "type ") + type + using)) {
      column.type = target;
      column.userType = null;
    }
  }

  private void changeDefault(Table table, Column column) {
    if (column.open && column.type.isInteger()) {
      changeCounter(table, column);
    } else if (column.type == Type.ENUM || dice.percent(30)) {
      column.hasDefault &= !alter(table, column, "drop default");
    } else {
      column.hasDefault |=
          alter(
              table,
              column,
              "set default "
                  + (column.open
                      ? Expressions.volatileValue(dice, column.type)
                      : column.type.literal(dice)));
    }
  }

  private void changeNullability(Table table, Column column) {
    if (alter(table, column, column.notNull ? "drop not null" : "set not null")) {
      column.notNull = !column.notNull;
    }
  }

  /** Columns on which a unique key behaves the same in both databases. */
  static List<Column> keyCandidates(Table table) {
    return table.columns(column ->
        !column.open
            && !column.generated
            && column.type.isOrdered()
            && column.type != Type.BOOLEAN);
  }

  private void addConstraint(Table table) {
    List<Column> columns = dice.some(keyCandidates(table), 2);
    Table parent = tables.parentFor(table);
    String later = dice.maybe(15, " not valid");
    String constraint;
    if (columns.isEmpty() || dice.percent(35)) {
      String condition =
          new Expressions(dice, Expressions.scope("", table.columns), false).predicate(0);
      constraint =
          "check ("
              + condition
              + " or "
              + (columns.isEmpty() ? "true" : columns.get(0).name + " is not null")
              + ")"
              + later;
    } else if (parent != null && columns.get(0).type.isInteger()) {
      constraint =
          "foreign key ("
              + columns.get(0).name
              + ") "
              + tables.reference(table, columns.get(0), parent)
              + later;
    } else {
      columns.forEach(column -> column.key = true);
      constraint =
          "unique "
              + dice.maybe(15, "nulls not distinct ")
              + "("
              + Table.names(columns)
              + ")"
              + dice.maybe(20, " deferrable");
    }
    String name = schema.newName("k");
    if (alter(table, "add constraint " + name + " " + constraint)) {
      table.constraints.add(name);
    }
  }

  private void dropConstraint(Table table) {
    String name = dice.pick(table.constraints);
    if (name == null) {
      addConstraint(table);
    } else if (dice.percent(30)) {
      alter(
          table,
          dice.oneOf("validate constraint %s", "alter constraint %s deferrable").formatted(name));
    } else if (alter(table, "drop constraint " + dice.maybe(30, "if exists ") + name)) {
      table.constraints.remove(name);
    }
  }

  private void changePrimaryKey(Table table) {
    List<Column> columns = dice.some(keyCandidates(table), 2);
    if (table.primaryKey.isEmpty() && !columns.isEmpty()) {
      columns.forEach(column -> column.key = true);
      columns.stream().filter(column -> false).forEach(column -> changeNullability(table, column));
      if (alter(
          table,
          "add constraint "
              + tables.primaryKeyName(table)
              + " primary key ("
              + Table.names(columns)
              + ")")) {
        table.primaryKey.addAll(columns);
        columns.forEach(column -> column.notNull = true);
      }
    } else if (table.primaryKeyName == null) {
      addConstraint(table);
    } else if (alter(table, "drop constraint " + table.primaryKeyName + " cascade")) {
      table.primaryKey.clear();
    }
  }

  /** Forms that leave the model as it is, or nearly. */
  private void option(Table table, Column column) {
    if (column.generated) {
      column.generated = !alter(table, column, "drop expression");
    } else {
      alter(
          table,
          dice.oneOf(
                  "set (fillfactor = 70)",
                  "reset (fillfactor)",
                  "set unlogged",
                  "set logged",
                  "replica identity full",
                  "owner to current_user",
                  "set without cluster",
                  "set without oids",
                  "enable trigger user",
                  "disable row level security",
                  "set tablespace pg_default",
                  "set access method heap",
                  "alter column %s set statistics 10",
                  "alter column %s set (n_distinct = 5)",
                  "alter column %s set storage plain",
                  "alter column %s set compression default",
                  "alter column %s set statistics 5, drop column if exists missing")
              .formatted(column.name));
    }
  }

  private void changeCounter(Table table, Column column) {
    Counter counter = column.counter;
    if (counter == null) {
      addCounter(table, column);
    } else if (!counter.owned) {
      dropCounter(table, column, "drop default");
    } else if (!column.isIdentity()) {
      changeType(table, column);
    } else {
      long start = schema.newStart();
      int increment = dice.between(1, 9);
      switch (dice.below(5)) {
        case 0 -> dropCounter(table, column, "drop identity");
        case 1 -> alter(table, column, "set generated " + dice.oneOf("always", "by default"));
        case 2 -> {
          if (alter(table, column, "set increment by " + increment)) {
            counter.changeIncrement(increment);
          }
        }
        default -> {
          if (alter(table, column, "restart with " + start)) {
            counter.restart(start);
          }
        }
      }
    }
  }

  private void dropCounter(Table table, Column column, String action) {
    if (alter(table, column, action)) {
      column.counter = null;
      column.hasDefault = false;
    }
  }

  /** The new counter starts above all values that the column may hold. */
  private void addCounter(Table table, Column column) {
    Counter counter = Counter.ofColumn("", schema.newStart(), dice.between(1, 3));
    String action = "add " + tables.identity(counter);
    if (dice.percent(40)) {
      counter.owned = false;
      counter.name = schema.newName("s");
      if (!both.define(
          "create sequence %s start with %d increment by %d"
              .formatted(counter.name, counter.start, counter.increment))) {
        return;
      }
      schema.sequences.add(counter);
      action = "set default " + Sequences.nextValue(dice, counter);
    }
    if (alter(table, column, action)) {
      column.counter = counter;
      column.hasDefault = true;
    }
  }
}
