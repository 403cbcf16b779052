package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** A checkpoint can end a read at several replicas. The client need not hear of it from all. */
@Timeout(90)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class EndedReadTest {
  private static final StepResult ENDED =
      new StepResult.Failed(new SqlFailure("40001", SqlFailure.ENDED_BY_GROUP, "run it again"));

  @Test
  void itRunsAgainWhileAReplicaIsDown() throws SQLException {
    try (LocalSqlCluster cluster = LocalSqlCluster.start();
        SqlSession session = cluster.client().openSession()) {
      cluster.kill(3);
      session.execute(SqlStatement.of("CREATE TABLE t (id int PRIMARY KEY)"));
      session.execute(SqlStatement.of("INSERT INTO t VALUES (7)"));
      AtomicReference<Long> first = new AtomicReference<>();
      for (int replica : List.of(0, 1)) {
        cluster.lie(
            replica,
            answer -> {
              first.compareAndSet(null, answer.transaction());
              return first.get() == answer.transaction()
                  ? new Answer(answer.transaction(), answer.attempt(), answer.index(), 0, ENDED)
                  : answer;
            });
      }

      List<Object[]> rows =
          session.execute(SqlStatement.of("SELECT id FROM t")).rowsOrNull().rows();

      assertThat(rows.get(0)).containsExactly(7);
      assertThat(first.get()).isNotNull();
    }
  }

  @Test
  void itRunsAgainIfTheOthersReadAtOtherVersionsWhileAReplicaIsDown() throws SQLException {
    try (LocalSqlCluster cluster = LocalSqlCluster.start();
        SqlSession session = cluster.client().openSession()) {
      cluster.kill(3);
      session.execute(SqlStatement.of("CREATE TABLE t (id int PRIMARY KEY)"));
      session.setTimeoutMillis(20_000);
      for (int replica : List.of(0, 1)) {
        cluster.lie(
            replica,
            answer ->
                answer.attempt() == 0
                    ? new Answer(
                        answer.transaction(),
                        0,
                        answer.index(),
                        answer.version() + 1,
                        answer.result())
                    : answer);
      }

      assertThat(session.execute(SqlStatement.of("SELECT id FROM t")).rowsOrNull().rows())
          .isEmpty();
    }
  }
}
