package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionContract.run;
import static dev.lockstep.sql.testkit.SessionContract.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.server.engine.H2Engine;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.h2.api.ErrorCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
@Tag("integration")
class StrayCancelTest {
  private final AtomicBoolean cancelsNext = new AtomicBoolean();

  private void cancelIfDue() throws SQLException {
    if (cancelsNext.getAndSet(false)) {
      throw new SQLException("cancelled", "57014", ErrorCode.STATEMENT_WAS_CANCELED);
    }
  }

  @Test
  void statementThatItsClientDidNotCancelRunsAgain() throws SQLException {
    try (LocalSqlCluster cluster =
            LocalSqlCluster.builder()
                .engine(
                    id ->
                        Lies.before(
                            H2Engine.inMemory("stray-" + UUID.randomUUID()),
                            "execute",
                            id == 0 ? this::cancelIfDue : () -> {}))
                .start();
        SqlSession session = cluster.client().openSession()) {
      run(session, "CREATE TABLE t (id INT PRIMARY KEY)");
      session.setAutoCommit(false);
      run(session, "INSERT INTO t VALUES (1)");
      cancelsNext.set(true);
      run(session, "INSERT INTO t VALUES (2)");
      session.commit();
      assertThat(cancelsNext).isFalse();
      assertThat(value(session, "SELECT COUNT(*) FROM t")).isEqualTo(2L);
    }
  }
}
