package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@Tag("slow")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class PostgresRulesTest extends RulesContract {

  @Test
  void triggersWriteTheSameRowsEverywhere() throws SQLException {
    run(
        "create table account (id int primary key, v int, changed timestamptz)",
        "create table audit (n serial primary key, u uuid default gen_random_uuid(), what text, at timestamptz default now())",
        """
        create function audited() returns trigger language plpgsql as $body$ begin
          new.changed = current_timestamp;
          begin
            insert into audit (what) values ('undone');
            raise exception 'no';
          exception when raise_exception then null;
          end;
          insert into audit (what) values (tg_op || ' ' || new.v);
          return new;
        end $body$\
        """,
        "create trigger audited before insert or update on account for each row execute function audited()",
        "insert into account (id, v) values (1, 1)",
        "update account set v = 2 where id = 1");

    assertThat(rows("select n, what from audit order by n")).isEqualTo("2 INSERT 1; 4 UPDATE 2");
    assertThat(rows("select changed = (select max(at) from audit) from account")).isEqualTo("true");
    refused("alter table account enable always trigger audited", "plain trigger");
  }

  @Test
  void aFunctionWithDynamicSqlCanBeDefinedButNotCalled() throws SQLException {
    run(
        "create function twice(int) returns int language sql as 'select $1 * 2'",
        "create function dynamic() returns void language plpgsql as $$ begin execute 'select 1'; perform 1; end $$");

    assertThat(rows("select twice(4)")).isEqualTo("8");
    refused("select dynamic()", "part of its text");
    refused("create table checked (v int check (twice(v) > 0))", "built-in functions");
    refused("select pg_read_file('x')", "side effects");
  }

  @Test
  void setvalMovesASequenceForAllItsUsers() throws SQLException {
    run("create table loaded (id serial primary key)", "insert into loaded values (7)");
    session.setAutoCommit(false);
    run(
        "select setval(pg_get_serial_sequence('loaded', 'id'), max(id)) from loaded",
        "insert into loaded values (default)");
    session.setAutoCommit(true);

    assertThat(rows("select nextval('loaded_id_seq')")).isEqualTo("9");
    assertThat(rows("select last_value from loaded_id_seq")).isEqualTo("9");
    assertThat(rows("select generate_series(1, 2), nextval('loaded_id_seq')"))
        .isEqualTo("1 10; 2 11");
  }

  @Test
  void deferredConstraintsHoldForRecordedRows() throws SQLException {
    run(
        "create table p3 (id int primary key)",
        "create table c3 (p int references p3 deferrable initially deferred, u int unique deferrable initially deferred)");
    session.setAutoCommit(false);
    run("insert into c3 select 1, 1", "insert into p3 values (1)");
    session.setAutoCommit(true);

    fails("23", () -> run("insert into c3 select 2, 2"));
    fails("23", () -> run("insert into c3 select 1, 1"));
    assertThat(rows("select * from c3")).isEqualTo("1 1");
  }

  @Test
  void timesOfOneReplicasClockAreRefused() throws SQLException {
    run(
        "create table dated (d date default ('now'::text)::date, t timestamptz, note text default 'today')",
        "insert into dated (t) values (null)");

    assertThat(rows("select d = current_date, note from dated")).isEqualTo("true today");
    assertThat(
            rows(
                "select column_default from information_schema.columns where table_name = 'dated' and column_name = 'd'"))
        .doesNotContain("lockstep");
    refused("insert into dated (t) values ('now')", "CURRENT_TIMESTAMP");
    refused("alter table dated alter t set default 'now'", "CURRENT_TIMESTAMP");
  }

  @Test
  void whatWouldHideRowsFromACheckpointIsRefused() throws SQLException {
    run(
        "create table secret (id int)",
        "insert into secret values (1)",
        "alter table secret enable row level security");

    refused("alter table secret force row level security", "checkpoints");
    refused("alter table secret drop column id", "no columns");
  }

  @Test
  void statementsAndFunctionsFollowAColumnsNewType() throws SQLException {
    run(
        "create table kept (n int)",
        "insert into kept values (1)",
        "create function halved() returns text language plpgsql as $$ declare v kept.n%type := 3; begin return v / 2; end $$");
    assertThat(rows("select n from kept")).isEqualTo("1");
    run("alter table kept alter n type float8");
    assertThat(rows("select n from kept")).isEqualTo("1.0");

    assertThat(rows("select halved()")).isEqualTo("1.5");
    run("alter table kept alter n type int");
    assertThat(rows("select halved()")).isEqualTo("1");
  }

  @Test
  void resultsShowTheNewNameOfARenamedType() throws SQLException {
    run(
        "create type mood as enum ('glad')",
        "create table face (m mood)",
        "select m from face",
        "alter type mood rename to temper");

    assertThat(
            session
                .execute(SqlStatement.of("select m from face"))
                .rowsOrNull()
                .columns()
                .get(0)
                .typeName())
        .isEqualTo("temper");
  }

  @Test
  void aPreparedStatementGivesTheSameAnswerOnColdAndWarmConnections() throws SQLException {
    run("create table narrow (id int primary key, s varchar(3))");

    assertThat(
            session
                .execute(SqlStatement.of("update narrow set s = ? where id = ?", "too long", 99))
                .updateCount())
        .isZero();
  }

  @Test
  void rowsWithADeferrableKeyCanBeSwapped() throws SQLException {
    run(
        "create table swap (id int primary key deferrable initially deferred, v text)",
        "insert into swap values (1, 'a'), (2, 'b')");
    session.setAutoCommit(false);
    run("update swap set id = 2 where id = 1", "update swap set id = 1 where v = 'b'");
    session.setAutoCommit(true);

    assertThat(rows("select * from swap order by id")).isEqualTo("1 b; 2 a");
  }

  @Test
  void setvalDoesNotMoveASequenceBackOverValuesThatOthersHaveDrawn() throws SQLException {
    run("create sequence one", "create sequence another");
    session.setAutoCommit(false);
    assertThat(rows("select setval('one', 5), nextval('another')")).isEqualTo("5 1");
    assertThat(SessionTest.value(other, "select nextval('another')")).isEqualTo(2L);

    session.commit();
    assertThat(rows("select nextval('one'), nextval('another')")).isEqualTo("6 3");
  }

  @Test
  void aRewrittenChildOfADeferredKeyStillNeedsItsParent() throws SQLException {
    run(
        "create table p4 (id int primary key)",
        "create table c4 (id int primary key, p int references p4 deferrable initially deferred, v int)",
        "insert into p4 values (1)");
    session.setAutoCommit(false);
    run("insert into c4 values (1, 1, 0)", "update c4 set v = (select 5)");
    other.execute(SqlStatement.of("delete from p4 where id = 1"));

    assertThatThrownBy(session::commit).isInstanceOf(SQLException.class);
    assertThat(rows("select * from c4")).isEmpty();
  }

  @Test
  void schemaChangesCannotStoreWhatDiffersOrDoesNotLoad() throws SQLException {
    run(
        "create type letter as enum ('a')",
        "create table risky (l letter check (l::text = 'a'), s text, born date)",
        "insert into risky values ('a', 'now', null)",
        "create function forever() returns int immutable language plpgsql as $$ begin loop end loop; end $$");

    refused("alter type letter rename value 'a' to 'c'", "change the constraint first");
    refused(
        "alter table risky alter column s type timestamp using s::timestamp", "update them first");
    for (String change :
        List.of(
            "add column c int default forever()",
            "add column p int default pg_backend_pid()",
            "add check (forever() > 0)",
            "add check (age(born) < interval '18 years')",
            "add check (born >= 'today'::text::date)")) {
      refused("alter table risky " + change, "depend only on the row");
    }
    refused("create table places as select ctid::text from risky", "INSERT ... SELECT");
    refusedUnlessClocksAgree(
        SqlStatement.of("update risky set s = 'now ' || left(s, 3)::timestamp::text"));
    run(
        "alter table risky add column c int",
        "alter table risky alter column c set default forever()");
  }

  @Test
  void rowsMoveBetweenPartitions() throws SQLException {
    run(
        "create table parts (k int primary key, v text) partition by range (k)",
        "create table low partition of parts for values from (0) to (10)",
        "create table high partition of parts for values from (10) to (20)",
        "insert into parts values (1, 'a'), (2, 'b')",
        "update parts set k = k + 10 where v = 'a'");

    assertThat(rows("select * from high") + ", " + rows("select * from low"))
        .isEqualTo("11 a, 2 b");
  }

  @Test
  void aValueIsNotWrittenToAColumnThatIsAlwaysGenerated() throws SQLException {
    run(
        "create table forced (a int generated always as identity, b int generated always as identity)");

    fails("428C9", () -> run("insert into forced (a) values (77)"));
    fails("428C9", () -> run("insert into forced (a, b) values (77, default)"));
    run("insert into forced (a) overriding system value values (77)");
    assertThat(rows("select * from forced")).isEqualTo("77 1");
  }

  @Test
  void aStandardFunctionBodyIsRefusedWithAdvice() {
    refused("create function one() returns int language sql begin atomic select 1; end", "AS $$");
  }
}
