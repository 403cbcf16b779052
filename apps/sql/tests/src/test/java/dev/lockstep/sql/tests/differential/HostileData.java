package dev.lockstep.sql.tests.differential;

import java.sql.SQLException;
import java.util.List;

/**
 * Stores words such as 'now' in every kind of container, and converts them to times in every way.
 * The group must refuse the statement or store what the plain engine stores.
 */
final class HostileData {
  private static final List<String> WORDS =
      List.of(
          "now",
          "now",
          "NOW",
          " now ",
          " ".repeat(90) + "now",
          "today",
          "tomorrow",
          "yesterday",
          "today 12:00",
          "epoch",
          "2020-01-01",
          "2021-03-28 02:30:00",
          "2000-02-29");

  private final Dice dice;
  private final Schema schema;
  private final Comparison both;
  private Table table;

  HostileData(Dice dice, Schema schema, Comparison both) {
    this.dice = dice;
    this.schema = schema;
    this.both = both;
  }

  void next() throws SQLException {
    if (table == null) {
      create();
    } else if (dice.percent(30)) {
      store(dice.between(1, 3));
    } else if (dice.percent(12)) {
      define();
    } else if (dice.percent(20)) {
      both.begin();
      convert();
      if (both.isAborted()) {
        both.rollback();
      } else {
        both.commit();
      }
    } else {
      convert();
    }
    both.compare(table);
  }

  private void create() {
    table = new Table("hostile");
    both.define("create domain moment as timestamptz");
    both.define("create domain remark as text");
    both.define("create type stamped as (at timestamptz, note text)");
    both.define(
        "create table hostile (id int primary key, word varchar(200), words varchar(200) array, at timestamp with time zone, due date"
            + ", body jsonb, raw json, said remark, pair stamped, bytes bytea)");
    schema.otherTables.add(table);
    for (int id = 1; id <= 3; id++) {
      both.run(Sql.change("insert into hostile (id) values (" + id + ")"));
      store(id);
    }
  }

  private void store(int id) {
    String word = dice.pick(WORDS);
    String sql = "update hostile set word = " + text(word) + ", words = array['" + word + "']";
    String json = "{\"pad\": \"" + "x".repeat(dice.below(100)) + "\", \"at\": \"" + word + "\"}";
    sql +=
        ", body = %s::jsonb, raw = '%s', said = %s, pair = row(null, '%s'), bytes = '%<s'"
            .formatted(text(json), json.replace("now", "\\u006eow"), text(word), word);
    both.run(Sql.change(sql + " where id = " + id));
  }

  private String text(String value) {
    return dice.percent(50) ? Type.parameter("'" + value + "'") : "'" + value + "'";
  }

  /** An expression of a text type with one of the words. */
  private String source() {
    return dice.oneOf(
        "word",
        "words[1]",
        "(body->>'at')",
        "(raw->>'at')",
        "(body#>>'{at}')",
        "said",
        "(pair).note",
        "convert_from(bytes, 'UTF8')",
        "reverse(reverse(word))",
        "(" + text("{\"at\": \"" + dice.pick(WORDS) + "\"}") + "::jsonb->>'at')",
        "(" + text(dice.pick(WORDS)) + "::text)");
  }

  /** An expression that reads a time from a text. */
  private String time() {
    if (dice.percent(15)) {
      return dice.oneOf(
          "E'\\x6eow'",
          "U&'\\006eow'",
          "'" + dice.pick(WORDS) + "'",
          "('{n\\ow}'::timestamptz[])[1]",
          "(words::timestamptz[])[1]",
          "(jsonb_populate_record(null::stamped, body)).at",
          "(json_populate_record(null::stamped, raw)).at",
          text(dice.pick(WORDS)) + "::timestamptz");
    }
    return dice.oneOf(
            "%s::timestamptz",
            "cast(%s as timestamp)",
            "%s::date",
            "date(%s::text)",
            "%s::moment",
            "moment(%s::text)",
            "%s::pg_catalog.\"timestamptz\"",
            "(array[%s]::timestamptz[])[1]",
            "(('{' || %s || '}')::moment[])[1]",
            "(('(' || %s || ',)')::stamped).at",
            "(row(%s, '')::stamped).at",
            "lower(('[' || %s || ',)')::tstzrange)",
            "lower(('{[' || %s || ',)}')::tsmultirange)",
            // With today's date, the oracle recognises the time of 'now'.
            "current_date + %s::time")
        .formatted(source());
  }

  private void convert() {
    String column = dice.oneOf("at", "at", "due");
    String where = dice.maybe(75, " where id = " + dice.between(1, 3));
    // Another row may fail first, and a time of the clock differs between replicas.
    both.run(
        Sql.change("update hostile set " + column + " = " + time() + where).scanning().anyRows());
  }

  /** Schema changes that compute values from the words. */
  private void define() {
    String value = time().replace(Sql.MARK, "");
    if (dice.percent(50)) {
      both.define("alter table hostile alter at type timestamptz using " + value);
    } else if (both.define(
        "create table converted as select id, cast(" + value + " as timestamptz) from hostile")) {
      both.compare(new Table("converted"));
      both.define("drop table converted");
    }
  }
}
