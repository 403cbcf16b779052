package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

  /**
   * Runs a migration whose master lies after the definition. The others need that definition to
   * outvote it.
   */
  private void migrate(String table, UnaryOperator<Answer> lie) throws SQLException {
    try (SqlSession session = cluster.newClient(SqlClientSettings.defaults()).openSession()) {
      run(session, "CREATE TABLE " + table + " (id int PRIMARY KEY)");
      run(session, "INSERT INTO " + table + " VALUES (1), (2)");
      AtomicInteger master = new AtomicInteger(-1);
      for (int id = 0; id < 4; id++) {
        int replica = id;
        cluster.lie(
            replica,
            answer -> {
              master.compareAndSet(-1, answer.result() instanceof StepResult.Wrote ? replica : -1);
              return answer;
            });
      }
      session.setAutoCommit(false);
      String definition = "ALTER TABLE " + table + " ADD n int";
      String copy = "INSERT INTO " + table + " SELECT id + 10, 1 FROM " + table;
      run(session, definition);
      cluster.lie(
          master.get(),
          answer -> {
            liesTold.incrementAndGet();
            return lie.apply(answer);
          });
      try {
        // It ends with the committee that ran its definition. The next one has no liar.
        assertThatThrownBy(() -> run(session, copy))
            .isInstanceOfSatisfying(
                SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
        session.rollback();
        run(session, definition);
        assertThat(run(session, copy).updateCount()).isEqualTo(2);
        session.commit();
      } finally {
        cluster.lie(master.get(), answer -> answer);
      }

      assertThat(liesTold).hasPositiveValue();
      assertThat(value(session, "SELECT count(*) + sum(n) FROM " + table)).isEqualTo(6L);
      assertThat(LocalSqlCluster.compareAll(cluster.client()).isEqual()).isTrue();
    }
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
    migrate("skipped", violation);
  }

  @Test
  void aFalseResultIsNotShown() throws SQLException {
    migrate("counted", Lies.wrongCounts());
  }
}
