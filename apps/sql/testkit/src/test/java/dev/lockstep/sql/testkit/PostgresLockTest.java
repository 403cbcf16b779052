package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@Tag("slow")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class PostgresLockTest extends LockContract {
  private static final String LOCK = "select id from concert where id = 1 for update";

  @Override
  List<String> ways() {
    List<String> all = new ArrayList<>(super.ways());
    all.addAll(
        List.of(
            "select id from concert where id = 1 for share",
            "select id from concert where id = 1 for no key update",
            "select c.id from concert c left join seat s on false where c.id = 1 for update of c",
            "update concert set n = 0 where id = 1 returning hall",
            "insert into concert values (1, 1, 0) on conflict (id) do update set n = 0"));
    return all;
  }

  @Test
  void sharedLocksDoNotConflict() throws SQLException {
    String share = "select id from concert where id = 1 for share";
    assertThat(seatsSeen(share, share)).isEqualTo("0");
  }

  @Test
  void locksInFunctionsViewsAndOtherStatementsCount() throws SQLException {
    run(
        "create or replace function hold() returns void language plpgsql as $$ begin perform 1 from concert where id = 1 for update; end $$",
        "create view shows as select * from concert",
        "create table parent (id int)",
        "create or replace function held() returns trigger language plpgsql as $$ begin perform hold(); return new; end $$",
        "create trigger held before insert on parent for each row execute function held()");
    for (String lock :
        List.of(
            "select hold()",
            "select id from shows where id = 1 for update",
            "with c as (select id from concert where id = 1 for update) select * from c",
            "insert into parent values (1)",
            "update concert set id = id where hall = 1",
            "insert into concert values (1, 1, 0) on conflict (id) do update set n = 0 where false")) {
      assertThat(seatsSeen(lock, LOCK)).as("after " + lock).isEqualTo("1");
      assertThat(seatsSeen(LOCK, lock)).as("at " + lock).isEqualTo("1");
    }
  }

  @Test
  void aNewChildLocksItsParent() throws SQLException {
    run("create table child (hall bigint references concert (hall))");
    for (String insert :
        List.of("insert into child values (1)", "insert into child select min(id) from concert")) {
      assertThat(seatsSeen(insert, LOCK)).as("after " + insert).isEqualTo("1");
      assertThat(seatsSeen(LOCK, insert)).as("at " + insert).isEqualTo("1");
      assertThat(seatsSeen(insert, LOCK.replace("= 1", "= 2"))).isEqualTo("0");
      assertThat(seatsSeen(insert, LOCK.replace("for", "for no key"))).isEqualTo("0");
    }
  }

  @Test
  void aRowIsTheSameThroughItsPartition() throws SQLException {
    run(
        "create table parent (k text primary key, n int) partition by list (k)",
        "create table child (n int, k text not null)",
        "alter table parent attach partition child default",
        "insert into parent values ('a \"b\"', 0)");
    String lock = "select * from parent for update";
    assertThat(seatsSeen(lock, "select * from child for update")).isEqualTo("1");
    assertThat(seatsSeen(lock, "update child set n = 0")).isEqualTo("1");
    assertThat(seatsSeen(lock, "update parent set n = (select 0)")).isEqualTo("1");
  }

  @Test
  void aCascadeMeetsALock() throws SQLException {
    run(
        "create table child (id int primary key, hall int references concert (hall) on delete set null)",
        "insert into child values (1, 2)");
    assertThat(seatsSeen("select id from child for update", "delete from concert where id = 2"))
        .isEqualTo("1");
  }

  @Test
  void theEndsOfAForeignKeyAreComparedByTheTypeAndCollationOfTheParent() throws SQLException {
    String lock = "select * from parent for update";
    for (String child : List.of("char(3) collate \"POSIX\"", "text")) {
      run(
          "drop table if exists child, parent",
          "create table parent (k char(3) collate \"C\" primary key)",
          "create table child (k " + child + " references parent)",
          "insert into parent values ('a')");
      for (String insert :
          List.of("insert into child values ('a ')", "insert into child select 'a '")) {
        assertThat(seatsSeen(insert, lock)).as(child + ": " + insert).isEqualTo("1");
      }
      run("delete from child");
      takeSnapshot();
      meanwhile("insert into child values ('a ')");
      assertThatThrownBy(
              () -> {
                run("delete from parent where k in (select 'a'::char)");
                session.commit();
              })
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isIn("23503", "40001"));
      session.rollback();
      session.setAutoCommit(true);
      assertThat(rows("select count(*) from parent")).isEqualTo("1");
    }
  }
}
