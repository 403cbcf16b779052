package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** A transaction that changes the schema commits nothing on the word of its master alone. */
@Timeout(180)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class LyingMigrationTest {

  private static LocalSqlCluster cluster;

  private final AtomicInteger liesTold = new AtomicInteger();

  @BeforeAll
  static void start() {
    cluster = LocalSqlCluster.builder().start();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static SqlResult run(SqlSession session, String sql) throws SQLException {
    return session.execute(SqlStatement.of(sql));
  }

  private static Object value(SqlSession session, String sql) throws SQLException {
    return run(session, sql).rowsOrNull().rows().get(0)[0];
  }

  /** The first replica to answer with a write is the master, and only it lies from then on. */
  private SqlSession migrating(String table, UnaryOperator<Answer> lie) throws SQLException {
    SqlSession session = cluster.newClient(SqlClientSettings.defaults()).openSession();
    run(session, "CREATE TABLE " + table + " (id int PRIMARY KEY)");
    run(session, "INSERT INTO " + table + " VALUES (1), (2)");
    AtomicInteger liar = new AtomicInteger(-1);
    for (int id = 0; id < 4; id++) {
      int replica = id;
      cluster.lie(
          replica,
          answer -> {
            if (answer.result() instanceof StepResult.Wrote) {
              liar.compareAndSet(-1, replica);
            }
            Answer told = liar.get() == replica ? lie.apply(answer) : answer;
            if (told != answer) {
              liesTold.incrementAndGet();
            }
            return told;
          });
    }

    session.setAutoCommit(false);
    run(session, "ALTER TABLE " + table + " ADD n int");
    assertThat(liar).as("the liar, before the statement under test").hasValue(-1);
    return session;
  }

  @Test
  void aFalseErrorDoesNotMakeItSkipAStatement() throws SQLException {
    UnaryOperator<Answer> violation =
        answer ->
            new Answer(
                answer.transaction(),
                answer.attempt(),
                answer.index(),
                answer.version(),
                new StepResult.Failed("23505", "it is there already"));
    try (SqlSession session = migrating("skipped", violation)) {
      session.setSavepoint("s");
      try {
        run(session, "INSERT INTO skipped SELECT id + 10 FROM skipped");
      } catch (SQLException e) {
        session.rollbackTo("s");
      }
      assertThat(liesTold).as("false errors").hasPositiveValue();
      session.commit();

      assertThat(value(session, "SELECT count(*) FROM skipped")).isEqualTo(4L);
    }
  }

  @Test
  void aFalseResultIsNotShownAndAFailureLeavesNothing() throws SQLException {
    try (SqlSession session = migrating("failed", Lies.wrongCounts())) {
      assertThat(run(session, "INSERT INTO failed SELECT id + 10 FROM failed").updateCount())
          .isEqualTo(2);
      assertThat(liesTold).as("false counts").hasPositiveValue();
      assertThatExceptionOfType(SQLException.class)
          .isThrownBy(() -> run(session, "ALTER TABLE failed ALTER n SET NOT NULL"))
          .matches(e -> e.getSQLState().equals("23502"));
      session.rollback();

      session.setAutoCommit(true);
      assertThat(run(session, "SELECT * FROM failed").rowsOrNull())
          .satisfies(rows -> assertThat(rows.columns()).hasSize(1))
          .satisfies(rows -> assertThat(rows.rows()).hasSize(2));
      assertThat(LocalSqlCluster.compareAll(cluster.client()).isEqual()).isTrue();
    }
  }
}
