package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.List;

/** Generates DDL for indexes, views, schemas, enums, domains and comments. */
final class OtherObjects {
  private static final int EACH_MAX = 3;

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;

  OtherObjects(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  void next() {
    Table table = dice.pick(schema.tables);
    switch (dice.below(dice.has(Dice.Feature.USER_TYPES) ? 11 : 8)) {
      case 0, 1, 2 -> index(table);
      case 3, 4, 5 -> view(table);
      case 6 -> schema();
      case 7 ->
          both.define(
              "comment on "
                  + dice.oneOf(
                      "table " + table, "column " + table + "." + dice.pick(table.columns).name)
                  + " is "
                  + Type.TEXT.literal(dice));
      default -> type();
    }
  }

  private void index(Table table) {
    String old = dice.pick(table.indexes);
    String name = schema.newName("i");
    List<Column> columns = dice.some(Alterations.keyCandidates(table), 2);
    if (old != null && dice.percent(25)) {
      if (both.define("alter index " + table.schema + old + " rename to " + name)) {
        table.indexes.set(table.indexes.indexOf(old), name);
      }
    } else if (old != null && dice.percent(40)) {
      both.define("drop index " + dice.maybe(30, "if exists ") + table.schema + old);
      table.indexes.remove(old);
    } else if (!columns.isEmpty()) {
      boolean unique = dice.percent(20);
      columns.forEach(column -> column.key |= unique);
      String first = columns.get(0).name;
      String keys =
          unique || dice.percent(60)
              ? "(" + Table.names(columns) + dice.maybe(30, " desc") + ")"
              : dice.oneOf(
                      "using hash (%s)",
                      "(%s) where %<s is not null", "((%s is null))", "(%s) include (%<s)")
                  .formatted(first);
      if (both.define(
          "create "
              + (unique ? "unique " : "")
              + "index "
              + ""
              + name
              + " on "
              + table
              + " "
              + keys)) {
        table.indexes.add(name);
      }
    }
  }

  private void view(Table table) {
    Schema.View old = dice.pick(schema.views);
    String name = schema.newName("v");
    if (old != null && dice.has(Dice.Feature.RENAMES) && dice.percent(20)) {
      if (both.define("alter view " + old.name() + " rename to " + name)) {
        schema.views.set(
            schema.views.indexOf(old), new Schema.View(name, old.columns(), old.sources()));
      }
      return;
    } else if (old != null && (schema.views.size() >= EACH_MAX || dice.percent(25))) {
      both.define(
          "drop view " + dice.maybe(30, "if exists ") + old.name() + dice.maybe(50, " cascade"));
      schema.views.remove(old);
      return;
    }
    List<Column> scope = Expressions.scope("", table.columns);
    Expressions values = new Expressions(dice, scope, false);
    Column column = values.ordered();
    if (column == null) {
      return;
    }
    Type type = Type.common(dice);
    String source = " from " + table + " where " + values.predicate(1);
    String query =
        switch (dice.below(4)) {
          case 0 ->
              "select %s, cast(count(*) as int)%s group by %s"
                  .formatted(column.name, source, column.name);
          case 1 ->
              "select %s, %s%s order by 1, 2 limit 5"
                  .formatted(column.name, values.of(Type.INT, 1), source);
          default -> "select %s, %s%s".formatted(column.name, values.of(type, 2), source);
        };
    boolean counts = query.endsWith("limit 5") || query.contains("count(*)");
    if (both.define(
        "create " + dice.maybe(30, "or replace ") + "view " + name + " (x, y) as " + query)) {
      schema.views.add(
          new Schema.View(
              name,
              List.of(new Column("x", column.type), new Column("y", counts ? Type.INT : type)),
              List.of(table)));
    }
  }

  private void schema() {
    String old = dice.pick(schema.schemas);
    String name = schema.newSchemaName();
    if (old == null || schema.schemas.size() < 2 && dice.percent(50)) {
      if (both.define("create schema " + dice.maybe(30, "if not exists ") + name)) {
        schema.schemas.add(name);
      }
    } else if (dice.has(Dice.Feature.RENAMES) && dice.percent(60)) {
      if (both.define("alter schema " + old + " rename to " + name)) {
        schema.schemas.set(schema.schemas.indexOf(old), name);
        schema.tables.stream()
            .filter(table -> table.schema.equals(old + "."))
            .forEach(table -> table.schema = name + ".");
        schema.sequences.forEach(
            sequence -> sequence.name = sequence.name.replaceFirst("^" + old + "\\.", name + "."));
      }
    } else {
      // CASCADE would take the defaults of columns elsewhere along with a sequence.
      boolean cascade =
          schema.sequences.stream()
              .noneMatch(each -> each.name.startsWith(old + ".") && !each.owned);
      if (both.define("drop schema " + old + (cascade ? " cascade" : " restrict"))) {
        schema.schemas.remove(old);
        schema.tables.stream()
            .filter(table -> table.schema.equals(old + "."))
            .toList()
            .forEach(schema::forget);
      }
    }
  }

  private void type() {
    Schema.UserType type = dice.pick(schema.types);
    if (type == null || schema.types.size() < EACH_MAX && dice.percent(40)) {
      createType();
      return;
    }
    String kind = !type.labels.isEmpty() ? "type " : "domain ";
    String name = schema.newName("d");
    if (dice.percent(15)) {
      if (both.define("drop " + kind + type.name + " restrict")) {
        schema.types.remove(type);
      }
    } else if (dice.has(Dice.Feature.RENAMES) && dice.percent(25)) {
      if (both.define("alter " + kind + type.name + " rename to " + name)) {
        type.name = name;
      }
    } else if (type.labels.isEmpty()) {
      alterDomain(type, name);
    } else {
      alterEnum(type, "label " + Schema.unquoted(name).replaceAll("\\D", ""));
    }
  }

  private void createType() {
    Schema.UserType type = new Schema.UserType(schema.newName("d"));
    String definition =
        "domain "
            + type.name
            + " as int"
            + dice.maybe(50, " default 4")
            + dice.maybe(50, " check (value <> 11)");
    if (dice.percent(50)) {
      type.labels.addAll(
          List.of("sad", "ok", dice.has(Dice.Feature.AWKWARD_TEXTS) ? "today" : "happy"));
      definition = "type " + type.name + " as enum ('" + String.join("', '", type.labels) + "')";
    }
    if (both.define("create " + definition)) {
      schema.types.add(type);
    }
  }

  private void alterDomain(Schema.UserType type, String name) {
    String alter = "alter domain " + type.name;
    String constraint = dice.pick(type.constraints);
    if (dice.percent(40)) {
      both.define(
          alter + dice.oneOf(" set default " + dice.below(9), " drop default", " drop not null"));
    } else if (constraint != null) {
      boolean rename = dice.percent(40);
      if (both.define(
          alter
              + (rename
                  ? " rename constraint " + constraint + " to " + name
                  : " drop constraint " + constraint))) {
        type.constraints.remove(constraint);
        if (rename) {
          type.constraints.add(name);
        }
      }
    } else if (both.define(
        alter + " add constraint " + name + " check (value <> " + dice.below(12) + ")")) {
      type.constraints.add(name);
    }
  }

  private void alterEnum(Schema.UserType type, String label) {
    String alter = "alter type " + type.name;
    if (dice.percent(50)) {
      if (both.define(alter + " rename value '" + type.labels.get(1) + "' to '" + label + "'")) {
        type.labels.set(1, label);
      }
    } else if (both.define(
        alter + " add value '" + label + "'" + dice.maybe(50, " before 'sad'"))) {
      type.labels.add(label);
    }
  }
}
