package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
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
import org.junit.jupiter.api.Test;

/** A lock shows the commits that it waited for, and foreign keys hold, on every engine. */
abstract class LockContract extends SharedDatabase {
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

  void takeSnapshot() throws SQLException {
    session.setAutoCommit(false);
    run("select 1");
  }

  /** The seats that this session counts under its lock, though its snapshot is older. */
  String seatsSeen(String firstLock, String secondLock) throws SQLException {
    takeSnapshot();
    meanwhile(firstLock, SELL);
    run(secondLock);
    String seats = rows("select count(*) from seat");
    session.setAutoCommit(true);
    run("delete from seat");
    return seats;
  }

  @Test
  void aLockThatWaitedShowsTheCommitOfItsHolder() throws Exception {
    for (String lock : List.of(LOCK, "select id from concert order by id limit 1 for update")) {
      other.setAutoCommit(false);
      other.execute(SqlStatement.of(lock));
      takeSnapshot();
      FutureTask<String> waiting = new FutureTask<>(() -> rows(lock));
      new Thread(waiting).start();
      assertThatThrownBy(() -> waiting.get(100, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      meanwhile(SELL);
      assertThat(waiting.get()).isEqualTo("1");
      assertThat(rows("select count(*) from seat")).as(lock).isEqualTo("1");
      session.setAutoCommit(true);
      run("delete from seat");
    }
  }

  @Test
  void everyWayToLockARowMeetsEveryOther() throws SQLException {
    for (String lock : ways()) {
      assertThat(seatsSeen(lock, LOCK)).as("after " + lock).isEqualTo("1");
      assertThat(seatsSeen(LOCK, lock)).as("at " + lock).isEqualTo("1");
    }
  }

  /** Statements that lock the first concert. */
  List<String> ways() {
    return List.of(
        LOCK,
        "select 1 from concert c where c.hall = 1 for update",
        "select a.n from concert a join concert b on b.id = a.id where b.hall = 1 for update",
        "select n from concert where n = 0 order by id limit 1 for update",
        "select * from (select id from concert where id = 1 for update) c",
        "update concert set n = n where id = 1",
        "update concert set n = 0 where hall < 2",
        "update concert set n = 0 where id = (select min(id) from concert)");
  }

  @Test
  void twoUpdatesThatChangeNothingConflict() throws SQLException {
    String touch = "update concert set n = n where id = 1";
    assertThat(seatsSeen(touch, touch)).isEqualTo("1");
  }

  @Test
  void locksOfOtherRowsDoNotConflict() throws SQLException {
    for (String lock : ways()) {
      if (!lock.startsWith("select * from (")) {
        assertThat(seatsSeen("select id from concert where id = 2 for update", lock))
            .as(lock)
            .isEqualTo("0");
      }
    }
  }

  @Test
  void aTransactionThatHasSeenTheOldStateFails() throws SQLException {
    session.setAutoCommit(false);
    assertThat(rows("select count(*) from seat")).isEqualTo("0");
    meanwhile(LOCK, SELL);
    fails("40001", () -> run(LOCK));
  }

  @Test
  void aTableWithoutAKeyIsLockedAsAWhole() throws SQLException {
    run("create table parent (id int)", "insert into parent values (1)");
    String lock = "select * from parent for update";
    assertThat(seatsSeen(lock, lock)).isEqualTo("1");
    assertThat(seatsSeen(lock, "update parent set id = 1")).isEqualTo("1");
  }

  @Test
  void anAdvisoryLockShowsTheCommitOfItsLastHolder() throws SQLException {
    String lock = "select pg_advisory_xact_lock(7)";
    assertThat(seatsSeen(lock, lock)).isEqualTo("1");
    assertThat(seatsSeen(lock, "select pg_advisory_xact_lock(8)")).isEqualTo("0");
    session.setReadOnly(true);
    takeSnapshot();
    meanwhile(lock, SELL);
    run(lock);
    assertThat(rows("select count(*) from seat")).isEqualTo("1");
  }

  @Test
  void aSessionDoesNotKeepAnAdvisoryLockWhoseStatementFailed() throws SQLException {
    session.setAutoCommit(false);
    run("select count(*) from seat");
    meanwhile("select pg_advisory_xact_lock(7)", SELL);
    fails("40001", () -> run("select pg_advisory_lock(7)"));
    fails("40001", session::commit);
    assertThat(rows("select pg_advisory_unlock(7)")).isEqualTo("false");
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
    // One may lose to all others until they are done, and restarts end at half of its timeout.
    SqlClient patient = cluster.newClient(new SqlClientSettings(30_000, 240_000, 1));
    Callable<Void> seller =
        () -> {
          try (SqlSession own = patient.openSession()) {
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
}
