package dev.lockstep.sql.tests.differential;

import dev.lockstep.sql.tests.differential.Table.Column;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Generates changes whose outcome depends on the physical order of rows, which SQL leaves open. The
 * affected columns are open, so they need not match the plain engine. The replicas must still agree
 * on them, and keep them across a restart.
 */
final class PhysicalOrder {
  private final Dice dice;
  private final Schema schema;
  private final Comparison both;

  PhysicalOrder(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  /** Makes a new table whose rows are stored in another order than that of their keys. */
  void prepare() {
    if (!schema.orderTables.isEmpty() && both.define("drop table " + schema.orderTables.get(0))) {
      schema.orderTables.clear();
    }
    Table table = new Table(schema.newName("o"));
    for (String name : List.of("pos", "val", "txt")) {
      Column column = new Column(name, Type.INT);
      column.open = true;
      table.columns.add(column);
    }
    String key = dice.oneOf("int primary key", "numeric(5) primary key", "int");
    if (!schema.orderTables.isEmpty()
        || !both.define(
            "create table "
                + table
                + " (id "
                + key
                + ", grp int, pos int unique, val int, txt varchar(200))")) {
      return;
    }
    schema.orderTables.add(table);
    boolean descending = dice.percent(70);
    List<Integer> ids = new ArrayList<>(List.of(6, 5, 4, 3, 2, 1));
    if (!descending) {
      Collections.rotate(ids, dice.between(1, 5));
    }
    both.run(
        Sql.change(
            "insert into "
                + table
                + " values "
                + ids.stream()
                    .map(id -> "(%d, %d, %d, %d, '')".formatted(id, id % 2, id, id * 100))
                    .collect(Collectors.joining(", "))));
  }

  void next() {
    if (schema.orderTables.isEmpty()) {
      prepare();
      return;
    }
    Table table = schema.orderTables.get(0);
    String text =
        switch (dice.below(9)) {
          case 0, 1 -> "update @ set pos = pos " + dice.oneOf("+", "+", "-") + " 1";
          case 2, 3 -> "update @ t set val = s.id from @ s where s.grp = t.grp";
          case 4 ->
              dice.oneOf(
                  "update @ set val = val + 1 where id in (select id from @ limit 2)",
                  "update @ set val = (select id from @ limit 1) where id = 1");
          case 5 ->
              "update @ set txt = cast("
                  + dice.oneOf("array(select id from @)", "(select array_agg(id) from @)")
                  + " as varchar(200)) where id = 2";
          case 6 ->
              "update @ set txt = cast((select sum(cast(case id when 1 then 1e16 when 2 then -1e16 else 1 end as "
                  + "double precision"
                  + ")) from @) as varchar(200)) where id = 3";
          case 7 ->
              "update @ t set val = n from (select id, row_number() over () n from @) s where s.id = t.id";
          default -> "update @ set val = val + 1 where id = " + dice.between(1, 6);
        };
    both.run(Sql.change(text.replace("@", table.toString())).mayFailWith("23505"));
    if (!both.isAborted()) {
      both.compare(table);
    }
  }
}
