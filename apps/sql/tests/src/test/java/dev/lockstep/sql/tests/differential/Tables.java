package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.ArrayList;
import java.util.List;

/** Generates CREATE TABLE, DROP TABLE and TRUNCATE, and the definitions of columns. */
final class Tables {
  private static final List<Type> VOLATILE_TYPES =
      List.of(Type.DATE, Type.TIMESTAMP, Type.TIMESTAMP, Type.TIMESTAMPTZ, Type.UUID, Type.DOUBLE);

  /** A column, and the text that defines it. */
  record Definition(Column column, String sql) {}

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;

  Tables(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  /** Returns the new table, or null if the statement failed. */
  Table create() {
    Table table = new Table(schema.newName("t"));
    if (!schema.schemas.isEmpty() && dice.percent(40)) {
      table.schema = dice.pick(schema.schemas) + ".";
    }
    if (!schema.tables.isEmpty() && dice.percent(6)) {
      return copy(table, dice.pick(schema.tables));
    }
    List<String> parts = new ArrayList<>();
    for (int i = dice.percent(15) ? 0 : dice.percent(85) ? 1 : 2; i > 0; i--) {
      Definition key = keyColumn(table);
      key.column.key = true;
      key.column.notNull = true;
      table.primaryKey.add(key.column);
      table.columns.add(key.column);
      parts.add(key.sql);
    }
    for (int i = dice.between(1, 5); i > 0; i--) {
      Definition next = column(table);
      table.columns.add(next.column);
      parts.add(next.sql);
    }
    if (table.primaryKey.size() == 1 && dice.percent(50)) {
      parts.set(0, parts.get(0) + " primary key");
    } else if (!table.primaryKey.isEmpty()) {
      parts.add(
          "constraint "
              + primaryKeyName(table)
              + " primary key ("
              + Table.names(table.primaryKey)
              + ")");
    }
    if (!both.define(
        "create table "
            + dice.maybe(15, "if not exists ")
            + table
            + " ("
            + String.join(", ", parts)
            + ")")) {
      return null;
    }
    table.columns.forEach(this::registerSerial);
    schema.tables.add(table);
    return table;
  }

  String primaryKeyName(Table table) {
    table.primaryKeyName = schema.newName("pk");
    return table.primaryKeyName;
  }

  private Table copy(Table table, Table source) {
    List<Column> columns = Expressions.scope("", source.columns);
    if (columns.isEmpty()
        || !both.define(
            "create table %s as select %s from %s%s"
                .formatted(table, Table.names(columns), source, dice.maybe(30, " with no data")))) {
      return null;
    }
    table.columns.addAll(columns);
    schema.tables.add(table);
    both.compare(table);
    return table;
  }

  /** Makes the sequence of a SERIAL column available to {@link Sequences}. */
  void registerSerial(Column column) {
    if (column.counter != null && column.counter.owned && !column.counter.name.isEmpty()) {
      schema.sequences.add(column.counter);
    }
  }

  private Definition keyColumn(Table table) {
    Column column =
        new Column(
            table.columns.isEmpty() && dice.percent(50) ? "id" : schema.newColumnName(table),
            Type.INT);
    if (dice.has(Dice.Feature.SEQUENCES) && dice.percent(35)) {
      return numbered(table, column);
    } else if (dice.has(Dice.Feature.VOLATILE_FUNCTIONS) && dice.percent(10)) {
      return timeOrRandom(column, Type.UUID);
    }
    column.type = dice.pick(List.of(Type.INT, Type.INT, Type.INT, Type.BIGINT, Type.TEXT));
    return new Definition(column, column.name + " " + column.type.sql());
  }

  /** A new column for a table, which is not yet added to the model. */
  Definition column(Table table) {
    Column column = new Column(schema.newColumnName(table), Type.any(dice));
    int choice = dice.below(100);
    Table parent = parentFor(table);
    Column base =
        dice.pick(table.columns(each -> each.type == Type.INT && !each.open && !each.generated));
    if (choice < 8 && dice.has(Dice.Feature.SEQUENCES)) {
      return numbered(table, column);
    } else if (choice >= 8 && choice < 22 && dice.has(Dice.Feature.VOLATILE_FUNCTIONS)) {
      return timeOrRandom(column, dice.pick(VOLATILE_TYPES));
    } else if (choice >= 22 && choice < 37 && parent != null) {
      column.type = parent.simpleKey().type;
      return new Definition(
          column, column.name + " " + column.type.sql() + " " + reference(table, column, parent));
    } else if (choice >= 37 && choice < 41 && base != null) {
      column.type = Type.INT;
      column.generated = true;
      return new Definition(
          column,
          "%s int generated always as (%s + 1)%s".formatted(column.name, base.name, " stored"));
    } else if (choice >= 41 && choice < 55 && !schema.types.isEmpty()) {
      column.userType = dice.pick(schema.types);
      column.type = column.userType.labels.isEmpty() ? Type.INT : Type.ENUM;
      return new Definition(column, column.name + " " + column.userType.name);
    }
    column.hasDefault = dice.percent(25);
    column.notNull = dice.percent(column.hasDefault ? 40 : 10);
    column.key =
        !column.hasDefault
            && (column.type.isInteger() || column.type == Type.TEXT)
            && dice.percent(10);
    return new Definition(
        column,
        column.name
            + " "
            + column.type.sql()
            + (column.hasDefault ? " default " + column.type.literal(dice) : "")
            + (column.notNull ? " not null" : "")
            + (column.key ? " unique" : "")
            + dice.maybe(column.type == Type.INT ? 10 : 0, " check (" + column.name + " <> 7)"));
  }

  /** An older table that this one may refer to, or null. */
  Table parentFor(Table table) {
    return table.isChild
        ? null
        : dice.pick(
            schema.tables.stream()
                .takeWhile(other -> other != table)
                .filter(other -> other.simpleKey() != null)
                .toList());
  }

  String reference(Table table, Column column, Table parent) {
    table.isChild = true;
    column.key = true;
    column.references = parent;
    return "references "
        + (parent.schema.isEmpty() && !table.schema.isEmpty() ? "public." : "")
        + parent
        + " ("
        + parent.simpleKey().name
        + ")"
        + dice.oneOf(
            "",
            " on delete cascade",
            " on delete cascade",
            " on delete set null",
            " on delete restrict",
            " on delete set default")
        + dice.oneOf("", " on update cascade", " on update set null")
        + dice.maybe(15, " deferrable initially deferred");
  }

  private Definition timeOrRandom(Column column, Type type) {
    column.type = type;
    column.open = true;
    column.hasDefault = true;
    String value = Expressions.volatileValue(dice, type);
    return new Definition(
        column,
        column.name
            + " "
            + type.sql()
            + " default "
            + value
            + dice.maybe(0, " on update " + value));
  }

  /**
   * An identity column, a SERIAL column, or a column whose default comes from a shared sequence.
   */
  private Definition numbered(Table table, Column column) {
    column.type = dice.percent(70) ? Type.INT : Type.BIGINT;
    column.open = true;
    column.notNull = true;
    column.hasDefault = true;
    String start = column.name + " " + column.type.sql();
    Counter shared =
        dice.pick(
            schema.sequences.stream()
                .filter(each ->
                    each.feedsColumns
                        && !each.owned
                        && table.columns(other -> other.counter == each).isEmpty())
                .toList());
    if (shared != null && dice.percent(50)) {
      column.counter = shared;
      return new Definition(column, start + " default " + Sequences.nextValue(dice, shared));
    } else if (dice.percent(12)) {
      // ALTER TABLE may give it a counter later.
      column.hasDefault = false;
      return new Definition(column, start + " not null");
    } else if (dice.percent(35)) {
      String sequence =
          "\""
              + (Schema.unquoted(table.name) + "_" + Schema.unquoted(column.name))
                  .replace("\"", "\"\"")
              + "_seq\"";
      column.counter = Counter.ofColumn(table.schema + sequence, 1, 1);
      return new Definition(
          column, (column.name + (column.type == Type.INT ? " serial" : " bigserial")));
    }
    column.counter =
        dice.percent(60)
            ? Counter.ofColumn("", 1, 1)
            : Counter.ofColumn("", dice.between(1, 100), dice.between(1, 5));
    return new Definition(column, start + " " + identity(column.counter));
  }

  String identity(Counter counter) {
    return "generated "
        + dice.oneOf("by default", "by default", "always")
        + " as identity"
        + (counter.start == 1 && counter.increment == 1
            ? ""
            : " (start with %d increment by %d)".formatted(counter.start, counter.increment));
  }

  void drop(Table table) {
    boolean cascade = dice.percent(80);
    if (both.define(
        "drop table " + dice.maybe(30, "if exists ") + table + (cascade ? " cascade" : ""))) {
      schema.forget(table);
    }
  }

  void truncate(Table table) {
    String option = dice.oneOf("", " restart identity", " restart identity", " cascade");
    if (both.define("truncate table " + table + option) && option.contains("restart")) {
      table
          .columns(column -> column.counter != null && column.counter.owned)
          .forEach(column -> column.counter.restart(column.counter.start));
    }
    schema.withDescendants(table).forEach(both::compare);
  }
}
