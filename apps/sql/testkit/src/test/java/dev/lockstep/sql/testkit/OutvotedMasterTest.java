package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.run;
import static dev.lockstep.sql.testkit.SessionTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** A master's rows may differ without a lie: after a restart it scans them in another order. */
@Timeout(90)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class OutvotedMasterTest {
  private static final int MASTER = 0;
  private static final String COPY = "INSERT INTO t SELECT id + 10 FROM t";

  @Test
  void anotherMasterRepeatsWhatTheApplicationHasNotSeen() throws SQLException {
    try (LocalSqlCluster cluster = LocalSqlCluster.start();
        SqlSession session = cluster.client().openSession()) {
      run(session, "CREATE TABLE t (id INT PRIMARY KEY)");
      run(session, "INSERT INTO t VALUES (1), (2)");

      session.setAutoCommit(false);
      // Faster than the group believes the client's complaints.
      for (int master = 0; master < 4; master++) {
        cluster.lie(master, OutvotedMasterTest::otherRows);
        run(session, "INSERT INTO t SELECT id + " + (10 << master) + " FROM t");
        session.commit();
        cluster.lie(master, answer -> answer);
      }
      assertThat(value(session, "SELECT COUNT(*) FROM t")).isEqualTo(32L);
    }
  }

  @Test
  void theApplicationSeesNoWrongCount() throws SQLException {
    try (LocalSqlCluster cluster = LocalSqlCluster.start();
        SqlSession session = cluster.client().openSession()) {
      run(session, "CREATE TABLE t (id INT PRIMARY KEY)");
      run(session, "INSERT INTO t VALUES (1), (2)");

      cluster.lie(MASTER, Lies.wrongCounts());
      session.setAutoCommit(false);
      assertThat(run(session, COPY).updateCount()).isEqualTo(2);
      session.commit();
      assertThat(value(session, "SELECT COUNT(*) FROM t")).isEqualTo(4L);
    }
  }

  private static Answer otherRows(Answer answer) {
    if (!(answer.result() instanceof StepResult.Wrote wrote)) {
      return answer;
    }
    byte[] rows = Arrays.copyOf(wrote.rows(), wrote.rows().length + 1);
    return new Answer(
        answer.transaction(),
        answer.attempt(),
        answer.index(),
        answer.version(),
        new StepResult.Wrote(wrote.result(), rows));
  }
}
