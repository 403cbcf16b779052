package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Base of tests that share one replicated database and leave their tables in it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
abstract class SharedDatabase {
  LocalSqlCluster cluster;
  SqlSession session;
  SqlSession other;

  @BeforeAll
  void start() throws IOException {
    cluster = LocalSqlCluster.builder().start();
  }

  @AfterAll
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void open() throws SQLException {
    session = cluster.client().openSession();
    other = cluster.client().openSession();
  }

  @AfterEach
  void allDatabasesAreEqual() throws SQLException {
    session.close();
    other.close();
    assertThat(LocalSqlCluster.compareAll(cluster.client()).differing()).isEmpty();
    assertThat(cluster.endings()).isEmpty();
  }

  void run(String... statements) throws SQLException {
    for (String sql : statements) {
      session.execute(SqlStatement.of(sql));
    }
  }

  /** The rows of a query, such as {@code 1 a; 2 b}. */
  String rows(String sql, Object... values) throws SQLException {
    return session.execute(SqlStatement.of(sql, values)).rowsOrNull().rows().stream()
        .map(row -> Arrays.stream(row).map(String::valueOf).collect(Collectors.joining(" ")))
        .collect(Collectors.joining("; "));
  }

  interface Action {
    void run() throws SQLException;
  }

  static void fails(String sqlState, Action action) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(
            SQLException.class,
            e -> assertThat(e.getSQLState()).as(e.getMessage()).startsWith(sqlState));
  }

  /**
   * Two replicas on one machine sometimes read the same microsecond. The change is then accepted,
   * and all must store that time. It must be repeatable.
   */
  void refusedUnlessClocksAgree(SqlStatement change) throws SQLException {
    for (int tries = 0; tries < 4; tries++) {
      try {
        session.execute(change);
      } catch (SQLException e) {
        assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("0A000");
        assertThat(e.getMessage()).contains("another result");
        return;
      }
      assertThat(LocalSqlCluster.compareAll(cluster.client()).differing()).isEmpty();
    }
    throw new AssertionError("always accepted: " + change.sql());
  }

  void refused(String sql, String advice) {
    assertThatThrownBy(() -> run(sql))
        .hasMessageContaining(advice)
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("0A000"));
  }
}
