package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class H2RulesTest extends RulesContract {
  @Override
  LocalSqlCluster.Builder builder() {
    return LocalSqlCluster.builder();
  }

  @Test
  void uuidsOfBothVersionsAreTheSameEverywhere() throws SQLException {
    run(
        "create table event (id uuid default random_uuid(7) primary key, u uuid default random_uuid(), v int)",
        "insert into event (v) values (1), (2)");

    assertThat(rows("select cast(id as varchar) from event where v = 1").charAt(14)).isEqualTo('7');
    assertThat(rows("select count(distinct u) from event")).isEqualTo("2");
    assertThat(
            session
                .execute(SqlStatement.of("select random_uuid()"))
                .rowsOrNull()
                .columns()
                .get(0)
                .label())
        .isEqualTo("RANDOM_UUID()");
  }

  @Test
  void aRenameThatWouldBreakAViewIsRefused() throws SQLException {
    run("create table seen (id int)", "create view sees as select id from seen");

    refused("alter table seen rename to unseen", "drop the view first");
    assertThat(rows("select count(*) from sees")).isEqualTo("0");
  }

  @Test
  void aDescendingSequenceDoesNotStopOtherStatements() throws SQLException {
    run(
        "create sequence down increment by -1",
        "create table downwards (k int default next value for down, v int)",
        "insert into downwards (v) select 1");

    assertThat(rows("select k, next value for down from downwards")).isEqualTo("-1 -2");
  }

  @Test
  void aFailedChangeOfTypeLeavesNoCopyOfTheTable() throws SQLException {
    run(
        "create table coded (id int generated always as identity primary key, code varchar(5) unique)",
        "create table uses (c int references coded)",
        "insert into coded (code) values ('1'), ('01')");

    fails("23505", () -> run("alter table coded alter column code set data type int"));
    run("insert into coded (code) values ('2')", "insert into uses values (3)");
    assertThat(
            rows("select table_name from information_schema.tables where table_name like 'CODED%'"))
        .isEqualTo("CODED");
  }

  @Test
  void functionsThatAreNotListedAreRefused() throws SQLException {
    refused(
        "select db_object_size('TABLE', 'PUBLIC', 'T')", "compute the value in the application");
    refused("select * from csvread('x')", "their own database");
    run("create table numbered (n int)");
    refused(
        "alter table numbered alter column n set data type int using _rowid_",
        "depend only on the row");
    refused("select @n := 1", "pass the value as a parameter");
    refused("create trigger t before insert on x call 'X'", "application's transactions");
  }

  @Test
  void aCompletedOrderDoesNotShowInALabel() throws SQLException {
    run("create table labelled (id int primary key, due date)");
    String query = "select (select id from labelled order by due desc limit 1)";

    String label = session.execute(SqlStatement.of(query)).rowsOrNull().columns().get(0).label();

    assertThat(label).containsPattern("DUE DESC\\s+FETCH");
  }

  @Test
  void aChangeOfTypeThatFailsKeepsTheDefault() throws SQLException {
    run(
        "create table typed (id int primary key, word varchar(9) default '7' not null)",
        "insert into typed values (1, 'one')");

    fails(
        "22",
        () -> run("alter table typed alter column word set data type int using cast(word as int)"));
    run("insert into typed (id) values (2)");

    assertThat(rows("select word from typed order by id")).isEqualTo("one; 7");
  }
}
