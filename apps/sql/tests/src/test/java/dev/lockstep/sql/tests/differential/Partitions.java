package dev.lockstep.sql.tests.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates PostgreSQL tables that are partitioned by built-in and user-defined types, moves rows
 * between their partitions, and adds columns whose defaults depend on the time.
 */
final class Partitions {
  private static final List<String> LABELS =
      List.of("centre", "east", "far", "north", "now", "south", "today", "west");

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;
  private final List<Table> tables = new ArrayList<>();
  private boolean hasTypes;
  private String type;
  private int rows;

  Partitions(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  void next() {
    if (tables.isEmpty() || dice.percent(4)) {
      create();
      return;
    }
    Table whole = tables.get(0);
    int id = dice.between(1, Math.max(1, rows));
    switch (dice.below(12)) {
      case 0, 1, 2 -> insert();
      case 3, 4 ->
          both.run(Sql.change("update " + whole + " set k = " + key() + " where id = " + id));
      case 5 ->
          both.run(
              Sql.change(
                  "update "
                      + whole
                      + " set k = "
                      + key()
                      + " where id in (select max(id) from "
                      + whole
                      + ")"));
      case 6 -> both.run(Sql.change("delete from " + dice.pick(tables) + " where id = " + id));
      case 7 ->
          both.define(
              "alter table "
                  + whole
                  + " add "
                  + "d"
                  + ++rows
                  + " daterange default "
                  + dice.oneOf(
                      "daterange('2020-01-01', current_date)",
                      "daterange(current_date, '2200-01-01')"));
      default ->
          both.run(
              Sql.query(
                  "select id from "
                      + dice.pick(tables)
                      + " where k = "
                      + key()
                      + dice.maybe(30, " for update")));
    }
    tables.forEach(both::compare);
  }

  private String key() {
    String label = "'" + dice.pick(LABELS) + "'";
    return switch (type) {
      case "int" -> String.valueOf(dice.below(8));
      case "place" -> "row(" + label + ")::place";
      case "region[]" -> "array[" + label + "]::region[]";
      default -> label;
    };
  }

  private void create() {
    if (!hasTypes) {
      hasTypes = true;
      // Long values take OIDs, so the types get others than in a database that is loaded.
      both.define("create table ballast (t text)");
      both.run(
          Sql.change(
              "insert into ballast select (select string_agg(md5(i::text), '' order by i) from generate_series(1, 200) i) from generate_series(1, 5)"));
      both.define("create type region as enum ('" + String.join("', '", LABELS) + "')");
      both.define("create domain district as region");
      both.define("create type place as (r region)");
    }
    if (!tables.isEmpty()) {
      both.define("drop table " + tables.get(0));
      schema.otherTables.removeAll(tables);
      tables.clear();
    }
    type = dice.oneOf("int", "text", "region", "region", "district", "place", "region[]");
    String method = dice.oneOf("hash", "hash", "list", "range");
    if (!both.define(
        "create table sale (id int, k "
            + type
            + dice.maybe(50, ", primary key (id, k)")
            + ") partition by "
            + method
            + " (k)")) {
      return;
    }
    tables.add(new Table("sale"));
    List<String> bounds =
        switch (method) {
          case "hash" ->
              List.of(
                  "for values with (modulus 2, remainder 0)",
                  "for values with (modulus 2, remainder 1)");
          case "list" -> List.of("for values in (" + key() + ")", "default");
          default -> List.of("for values from (minvalue) to (" + key() + ")", "default");
        };
    for (String bound : bounds) {
      Table part = new Table("sale" + tables.size());
      if (both.define("create table " + part + " partition of sale " + bound)) {
        tables.add(part);
      }
    }
    schema.otherTables.addAll(tables);
    insert();
  }

  private void insert() {
    String values =
        Stream.generate(() -> "(" + ++rows + ", " + key() + ")")
            .limit(dice.between(1, 8))
            .collect(Collectors.joining(", "));
    both.run(Sql.change("insert into sale (id, k) values " + values));
  }
}
