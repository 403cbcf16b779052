package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** At READ COMMITTED, a transaction keeps its rows while it moves to a newer snapshot. */
@Timeout(60)
@Tag("integration")
class RenewedLocksTest {
  private static final String NEXT =
      "INSERT INTO counter VALUES (%d, 1) ON CONFLICT (id) DO UPDATE SET n = counter.n + 1 RETURNING n";
  private static final String TOUCH = "UPDATE project SET edits = edits + 1";

  @TempDir static Path folder;
  private static Front group;

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 1);
    try (Connection connection = group.front.connect()) {
      connection
          .createStatement()
          .execute(
              """
              CREATE TABLE counter (id int PRIMARY KEY, n int);
              CREATE TABLE project (id int PRIMARY KEY, edits int);
              INSERT INTO counter SELECT id, 0 FROM generate_series(1, 9) id;
              INSERT INTO project VALUES (1, 0)""");
    }
  }

  @AfterAll
  static void stop() {
    if (group != null) {
      group.close();
    }
  }

  /** Writes are recorded in a zone other than UTC. Counters from 10 on have no row yet. */
  @ParameterizedTest
  @CsvSource({"UTC, 1", "UTC, 10", "Europe/Berlin, 2", "Europe/Berlin, 11"})
  void aWaiterDoesNotTakeTheNumberThatTheHolderHasSeen(String zone, int id) throws Exception {
    try (Connection holder = transactional(zone);
        Connection waiter = transactional(zone);
        Connection other = group.front.connect()) {
      assertThat(Front.value(holder, NEXT.formatted(id))).isEqualTo("1");
      FutureTask<String> second = waitingToCommit(waiter, NEXT.formatted(id));

      other.createStatement().execute(TOUCH);
      holder.createStatement().execute(TOUCH);
      holder.commit();

      assertThat(second.get()).isEqualTo("2");
    }
  }

  /** The front repeats the transaction once to see whether the violation holds. */
  @Test
  void aViolationAfterASavepointKeepsTheEarlierLocks() throws Exception {
    try (Connection holder = transactional("UTC");
        Connection waiter = transactional("UTC")) {
      Front.value(holder, "SELECT n FROM counter WHERE id = 3 FOR UPDATE");
      FutureTask<String> second = waitingToCommit(waiter, NEXT.formatted(3));

      holder.createStatement().execute("SAVEPOINT s");
      assertThatThrownBy(
              () -> holder.createStatement().execute("INSERT INTO project VALUES (1, 0)"))
          .extracting("SQLState")
          .isEqualTo("23505");
      holder.createStatement().execute("ROLLBACK TO s");
      holder.createStatement().execute("UPDATE counter SET n = 7 WHERE id = 3");
      holder.commit();

      assertThat(second.get()).isEqualTo("8");
    }
  }

  @Test
  void aDeadlockStillEnds() throws Exception {
    String add = "UPDATE counter SET n = n + 1 WHERE id = ";
    try (Connection one = transactional("UTC");
        Connection other = transactional("UTC")) {
      one.createStatement().execute(add + 4);
      other.createStatement().execute(add + 5);
      FutureTask<String> waiting = waitingToCommit(other, add + "4 RETURNING n");

      one.createStatement().execute(add + 5);
      one.commit();

      waiting.get();
      assertThat(group.value("SELECT sum(n) FROM counter WHERE id IN (4, 5)")).isEqualTo("4");
    }
  }

  /** The holder keeps working, so its reservation would never lapse. */
  @Test
  void aRollbackToASavepointFreesTheRow() throws Exception {
    try (Connection holder = transactional("UTC");
        Connection waiter = transactional("UTC")) {
      holder.createStatement().execute("SAVEPOINT s");
      Front.value(holder, NEXT.formatted(6));
      FutureTask<String> second = waitingToCommit(waiter, NEXT.formatted(6));

      holder.createStatement().execute("ROLLBACK TO s");
      while (!second.isDone()) {
        Front.value(holder, "SELECT n FROM counter WHERE id = 7 FOR UPDATE");
        Thread.sleep(100);
      }

      assertThat(second.get()).isEqualTo("1");
    }
  }

  /** A reservation would last five seconds. */
  @Test
  void aFailedOrCommittedTransactionKeepsNoRow() throws Exception {
    try (Connection holder = transactional("UTC");
        Connection waiter = transactional("UTC")) {
      drawAndFail(holder, 8);

      waiter.createStatement().execute("SET statement_timeout = 4000");

      assertThat(Front.value(waiter, NEXT.formatted(8))).isEqualTo("1");
      waiter.commit();
      assertThat(Front.value(waiter, NEXT.formatted(8))).isEqualTo("2");
    }
  }

  @Test
  void aTimeoutBehindAReservationKeepsTheConnection() throws Exception {
    try (Connection holder = transactional("UTC");
        Connection waiter = transactional("UTC")) {
      holder.createStatement().execute("SAVEPOINT s");
      drawAndFail(holder, 9);

      for (int millis = 200; millis < 250; millis += 10) {
        waiter.createStatement().execute("SET statement_timeout = " + millis);
        assertThatThrownBy(() -> Front.value(waiter, NEXT.formatted(9)))
            .extracting("SQLState")
            .isEqualTo("57014");
        waiter.rollback();
      }
    }
  }

  private static void drawAndFail(Connection connection, int id) throws SQLException {
    Front.value(connection, NEXT.formatted(id));
    assertThatThrownBy(() -> Front.value(connection, "SELECT 1 / (id - 1) FROM project"))
        .extracting("SQLState")
        .isEqualTo("22012");
  }

  private static Connection transactional(String zone) throws SQLException {
    Connection connection = group.front.connect();
    connection.createStatement().execute("SET TIME ZONE '" + zone + "'");
    connection.setAutoCommit(false);
    return connection;
  }

  private static FutureTask<String> waitingToCommit(Connection connection, String sql) {
    FutureTask<String> task =
        new FutureTask<>(
            () -> {
              String value = Front.value(connection, sql);
              connection.commit();
              return value;
            });
    new Thread(task).start();
    assertThatThrownBy(() -> task.get(400, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    return task;
  }
}
