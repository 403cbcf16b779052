package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first checkpoint during a transaction that changes the schema repeats that transaction, and
 * loses what was done ahead of the order. With one replica, nobody else can vouch for it.
 */
@Timeout(90)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class CheckpointInMigrationTest {
  private static final int PERIOD = 10;

  @Test
  void aStatementSucceedsWhereverTheCheckpointFalls(@TempDir Path folder) throws SQLException {
    try (LocalSqlCluster cluster =
            LocalSqlCluster.builder().size(1, 0).checkpointPeriod(PERIOD).start();
        SqlSession session = cluster.newClient(SqlClientSettings.defaults()).openSession()) {
      run(session, "CREATE TABLE t (id int PRIMARY KEY)");
      run(session, "INSERT INTO t VALUES (0)");

      for (int round = 1; round <= 2 * PERIOD; round++) {
        session.setAutoCommit(true);
        for (int shift = 0; shift < round / 2; shift++) {
          run(session, "DELETE FROM t WHERE id = -1");
        }
        session.setAutoCommit(false);
        run(session, "ALTER TABLE t ADD c" + round + " int");
        run(session, "INSERT INTO t (id) SELECT max(id) + 1 FROM t");
        session.commit();
      }

      Object[] row =
          session
              .execute(SqlStatement.of("SELECT count(*), max(id) FROM t"))
              .rowsOrNull()
              .rows()
              .get(0);
      assertThat(row).containsExactly(2L * PERIOD + 1, 2 * PERIOD);
    }
  }

  private static void run(SqlSession session, String sql) throws SQLException {
    session.execute(SqlStatement.of(sql));
  }
}
