package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.assertState;
import static dev.lockstep.sql.testkit.SessionTest.run;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.Isolation;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** A replica keeps rows in its heap between the pages of an export, so their number is limited. */
@Timeout(600)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class OpenExportsTest {
  @Test
  void aClientHasAtMostFourOpenAndHindersNoOther() throws Exception {
    try (LocalSqlCluster cluster = LocalSqlCluster.builder().size(1, 0).start()) {
      run(cluster.client().openSession(), "CREATE TABLE t (id INT)");
      SqlClient reader = cluster.enrol("reader");
      List<SqlSession> open = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        open.add(beginExport(reader));
      }

      assertState("53300", () -> beginExport(reader));
      beginExport(cluster.client());
      run(reader.openSession(), "SELECT * FROM t");
      run(open.getFirst(), ExportRequest.page(1));

      open.getFirst().rollback();
      beginExport(reader);
    }
  }

  @Test
  void allClientsTogetherHaveAtMostSixteenOpen() throws Exception {
    try (LocalSqlCluster cluster = LocalSqlCluster.builder().size(1, 0).start()) {
      for (int i = 0; i < 4; i++) {
        SqlClient reader = cluster.enrol("reader");
        for (int open = 0; open < 4; open++) {
          beginExport(reader);
        }
      }

      assertState("53300", () -> beginExport(cluster.client()));
      run(cluster.client().openSession(), "SELECT 1");
    }
  }

  private static SqlSession beginExport(SqlClient client) throws SQLException {
    SqlSession session = client.openSession();
    session.setReadOnly(true);
    session.setIsolation(Isolation.REPEATABLE_READ);
    session.setAutoCommit(false);
    run(session, ExportRequest.page(0));
    return session;
  }
}
