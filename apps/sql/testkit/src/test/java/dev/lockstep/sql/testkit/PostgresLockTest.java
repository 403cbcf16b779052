package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A lock shows the commits that it has waited for, and foreign keys hold beside old snapshots. */
@Tag("slow")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class PostgresLockTest extends SharedDatabase {
  private static final String LOCK = "select id from concert where id = 1 for update";
  private static final String SELL = "insert into seat values (1, 1)";

  @BeforeEach
  void createTables() throws SQLException {
    run(
        "drop table if exists seat, concert, child, parent cascade",
        "create table concert (id int primary key, hall int unique, n int)",
        "insert into concert values (1, 1, 0), (2, 2, 0)",
        "create table seat (id int primary key, concert int)");
  }

  /** Commits the statements in the other session. */
  void meanwhile(String... statements) throws SQLException {
    other.setAutoCommit(false);
    for (String sql : statements) {
      other.execute(SqlStatement.of(sql));
    }
    other.commit();
  }

  private void takeSnapshot() throws SQLException {
    session.setIsolation(Isolation.REPEATABLE_READ);
    session.setAutoCommit(false);
    run("select 1");
  }

  private void assertWaitsAndSeesTheSale(String first, String second) throws Exception {
    other.setAutoCommit(false);
    other.execute(SqlStatement.of(first));
    session.setAutoCommit(false);
    assertThat(rows("select count(*) from seat")).isEqualTo("0");
    FutureTask<SqlResult> waiting =
        new FutureTask<>(() -> session.execute(SqlStatement.of(second)));
    new Thread(waiting).start();
    assertThatThrownBy(() -> waiting.get(100, TimeUnit.MILLISECONDS))
        .as(second + " after " + first)
        .isInstanceOf(TimeoutException.class);

    meanwhile(SELL);

    waiting.get();
    assertThat(rows("select count(*) from seat")).as(second + " after " + first).isEqualTo("1");
    session.setAutoCommit(true);
    run("delete from seat");
  }

  @Test
  void byDefaultEveryWayToLockARowShowsTheCommitOfAnEarlierHolder() throws Exception {
    run(
        "create or replace function hold() returns void language plpgsql as $$ begin perform 1 from concert where id = 1 for update; end $$",
        "create view shows as select * from concert",
        "create table child (hall bigint references concert (hall))",
        "create or replace function skip() returns trigger language plpgsql as $$ begin return null; end $$",
        "create trigger skip before update on concert for each row when (new.n = 7) execute function skip()");
    for (String lock :
        List.of(
            "select n from concert where n = 0 order by id limit 1 for update",
            "select * from (select id from concert where id = 1 for share) c",
            "select id from shows where id = 1 for no key update",
            "select hold()",
            "update concert set n = n where id = 1",
            "update concert set n = 7 where id = 1",
            "insert into concert values (1, 1, 0) on conflict (id) do update set n = 0 where false",
            "insert into child values (1)",
            "lock table concert")) {
      assertWaitsAndSeesTheSale(lock, LOCK);
      assertWaitsAndSeesTheSale(LOCK, lock);
    }
    assertWaitsAndSeesTheSale("select pg_advisory_xact_lock(7)", "select pg_advisory_xact_lock(7)");
  }

  private void createFamily(String action) throws SQLException {
    run(
        "drop table if exists child, parent cascade",
        "create table parent (id int primary key, code numeric(5, 2) unique, n int)",
        "create table child (id int primary key, code int references parent (code) "
            + action
            + ")");
  }

  /** Runs the loser on an old snapshot; it may fail or start again, but must leave no orphan. */
  private void race(String winner, String loser) throws SQLException {
    run(
        "delete from child",
        "delete from parent",
        "insert into parent values (1, 1, 0), (2, 2, 0)",
        "insert into child values (2, 2)");
    takeSnapshot();
    meanwhile(winner);
    try {
      run(loser);
      session.commit();
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as(e.getMessage()).matches("23...|40001");
      session.rollback();
    }
    session.setAutoCommit(true);
    assertThat(rows("select id from child where code not in (select code from parent)"))
        .as(winner + ", then " + loser)
        .isEmpty();
  }

  @Test
  void aForeignKeyHoldsWithoutAnyLock() throws SQLException {
    List<String> children =
        List.of(
            "insert into child values (1, 1)",
            "update child set code = 1",
            "insert into child select 1, min(id) from parent");
    List<String> parents =
        List.of(
            "delete from parent where id = 1",
            "update parent set code = 3 where id = 1",
            "delete from parent where code in (select 1)");
    for (String action : List.of("", "on delete cascade on update cascade")) {
      createFamily(action);
      for (int i = 0; i < children.size(); i++) {
        race(children.get(i), parents.get(i));
        race(parents.get(i), children.get(i));
      }
    }
  }

  @Test
  void theEndsOfAForeignKeyMayHaveDifferentTypes() throws SQLException {
    createFamily("");
    run("insert into parent values (1, 1, 0), (2, 2, 0)");
    session.setAutoCommit(false);
    run("select random()", "delete from parent where id in (select 2)");
    meanwhile("insert into child select 1, 1");
    session.commit();
    assertThat(rows("select id from parent")).isEqualTo("1");
  }

  @Test
  void aNewChildDoesNotConflictWithAnUpdateOfItsParent() throws SQLException {
    createFamily("");
    run("insert into parent values (1, 1, 0)");
    session.setAutoCommit(false);
    assertThat(rows("select n from parent")).isEqualTo("0");
    meanwhile("update parent set n = 1", "insert into child values (1, 1)");
    run("insert into child values (2, 1)");
    session.commit();
    assertThat(rows("select count(*) from child")).isEqualTo("2");
  }

  @Test
  void transactionsThatHaveOnlyReadQueueForAHotRowWithoutAnError() throws Exception {

    Callable<Void> seller =
        () -> {
          try (SqlSession own = cluster.client().openSession()) {
            own.setAutoCommit(false);
            for (int i = 0; i < 5; i++) {
              own.execute(SqlStatement.of("select hall from concert where id = 1"));
              own.execute(SqlStatement.of(LOCK));
              own.execute(SqlStatement.of("insert into seat select count(*), 1 from seat"));
              own.commit();
            }
          }
          return null;
        };
    ExecutorService sellers = Executors.newCachedThreadPool();
    try {
      for (Future<Void> each : sellers.invokeAll(Collections.nCopies(8, seller))) {
        each.get();
      }
    } finally {
      sellers.shutdown();
    }
    assertThat(rows("select count(*) from seat")).isEqualTo("40");
  }

  @Test
  void theEndsOfAForeignKeyAreComparedByTheTypeAndCollationOfTheParent() throws SQLException {
    for (String child : List.of("char(3) collate \"POSIX\"", "text")) {
      run(
          "drop table if exists child, parent",
          "create table parent (k char(3) collate \"C\" primary key)",
          "create table child (k " + child + " references parent)",
          "insert into parent values ('a')");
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
