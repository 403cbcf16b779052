package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Data cannot make replicas read their own clocks or object identifiers. */
@Tag("slow")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class PostgresDeterminismTest extends SharedDatabase {
  private static final String LONG_JSON = "{\"pad\": \"" + "x".repeat(100) + "\", \"at\": \"now\"}";

  @BeforeEach
  void createTable() throws SQLException {
    session.setTimeoutMillis(10_000);
    run(
        "drop schema if exists s cascade",
        "create schema s",
        "set search_path to s",
        "create domain moment as timestamptz",
        "create type stamped as (at timestamptz)",
        "create type mood as enum ('glad', 'today')",
        "create table event (id int primary key, body jsonb, words varchar[], m mood, at timestamptz, ats timestamptz[], note text)",
        "insert into event (id, body, words, m) values (1, '{\"at\": \"now\", \"due\": \"2020-01-01\"}', '{now}', 'glad')");
  }

  @Test
  void aStoredWordNeverBecomesEachReplicasTime() throws SQLException {
    for (String value :
        List.of(
            "(body->>'at')::timestamptz",
            "cast(body->>'at' as moment)",
            "moment(body->>'at')",
            "words[1]::pg_catalog.\"timestamptz\"",
            "(words::timestamptz[])[1]",
            "(('(' || (body->>'at') || ')')::stamped).at",
            "lower(('[' || (body->>'at') || ',)')::tstzrange)",
            "lower(('{[' || (body->>'at') || ',)}')::tstzmultirange)",
            "reverse('won')::timestamptz",
            "E'\\x6eow'",
            "U&'\\006eow'",
            "'no'\n'w'",
            "('{n\\ow}'::timestamptz[])[1]",
            "'" + " ".repeat(90) + "now'")) {
      refusedUnlessClocksAgree(SqlStatement.of("update event set at = " + value + " where id = 1"));
    }
  }

  @Test
  void neitherDoesAParameter() throws SQLException {
    for (SqlStatement statement :
        List.of(
            SqlStatement.of(
                "update event set at = (?::jsonb->>'at')::timestamptz where id = 1", LONG_JSON),
            SqlStatement.of("update event set at = ?::moment where id = 1", " ".repeat(90) + "now"),
            SqlStatement.of(
                "update event set ats = ?::timestamptz[] where id = 1",
                (Object) new Object[] {"now"}),
            new SqlStatement(
                "update event set ats = ? where id = 1",
                List.of(new SqlParameter("{\"n\\ow\"}", Types.OTHER)),
                0,
                SqlStatement.Keys.NONE))) {
      refusedUnlessClocksAgree(statement);
    }
  }

  @Test
  void otherTextsAreConverted() throws SQLException {
    run("update event set at = (body->>'due')::timestamptz, note = 'now' where id = 1");
    assertThat(rows("select at, note from event")).isEqualTo("2020-01-01T00:00Z now");
    run("update event set at = current_timestamp where id = 1");
    assertThat(rows("select at::date = current_date from event")).isEqualTo("true");
  }

  @Test
  void aSchemaChangeReadsNoClock() throws SQLException {
    for (String change :
        List.of(
            "alter table event alter body type timestamptz using (body->>'at')::timestamptz",
            "alter table event alter words type timestamptz[] using words::timestamptz[]",
            "alter table event add column c timestamptz default reverse('won')::timestamptz",
            "alter table event add column c timestamptz default E'\\x6eow'",
            "alter table event add column c timestamptz default '" + " ".repeat(90) + "now'",
            "alter table event add column d mood default 'today', add column c timestamptz default 'now'",
            "alter table event add check ((body->>'at')::timestamptz > '2020-01-01')",
            "create domain late as timestamptz default reverse('won')::timestamptz",
            "create table copy as select (body->>'at')::timestamptz from event")) {
      fails("0A000", () -> run(change));
    }
    run("create table log (at timestamptz) partition by range (at)");
    refused(
        "create table new partition of log for values from (reverse('won')::timestamptz) to (maxvalue)",
        "constants");
    run(
        "create table old partition of log for values from (minvalue) to (date '2020-01-01')",
        "alter table event add column d mood default 'today'",
        "update event set note = '2020-01-01'",
        "alter table event alter note type date using nullif(note, '')::date");
    assertThat(rows("select note, d from event")).isEqualTo("2020-01-01 today");
  }

  @Test
  void aTextColumnIsConvertedThroughANewColumn() throws SQLException {
    run(
        "alter table event add column due date",
        "update event set due = (body->>'due')::date",
        "alter table event drop column body");
    assertThat(rows("select due from event")).isEqualTo("2020-01-01");
  }

  @Test
  void whatDependsOnAnOidCannotBeDefined() throws SQLException {
    run("create domain feeling as mood", "create type face as (m mood[])");
    for (String change :
        List.of(
            "create table sale (m mood) partition by hash (m)",
            "create table sale (m feeling) partition by hash (m)",
            "create table sale (m face) partition by hash (m)",
            "create table sale (m mood) partition by hash ((array[m]))",
            "create table sale (m mood) partition by range (hashenum(m))",
            "create table sale (m mood check (hashenum(m) > 0))",
            "create table sale (m mood, h int generated always as (hashenum(m)) stored)",
            "create unique index on event (hashenum(m))",
            "create table sale (t regclass)",
            "alter table event add column c bigint default 'event'::regclass::bigint")) {
      refused(change, "OID");
    }
    run(
        "create table sale (id int, m mood) partition by hash (id)",
        "create table by_mood (m mood) partition by list (m)",
        "create table by_text (m text) partition by hash (m)");
  }
}
