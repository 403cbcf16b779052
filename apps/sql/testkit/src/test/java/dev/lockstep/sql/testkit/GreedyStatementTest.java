package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionContract.run;
import static dev.lockstep.sql.testkit.SessionContract.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.client.SqlVariant;
import java.sql.SQLException;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Short statements that take more memory than there is, of a client that means no harm. They are
 * answered with an error, and no database ends over them.
 */
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GreedyStatementTest {
  /** Too long for a text, or too much for the memory. */
  private static final Set<String> REFUSED = Set.of("22001", "53200");

  private LocalSqlCluster cluster;
  private SqlSession session;

  @BeforeAll
  void start() throws SQLException {
    cluster = LocalSqlCluster.start();
    SqlClient client =
        cluster.newClient(new SqlClientSettings(SqlVariant.OPTIMISED, 60_000, 60_000, 16));
    session = client.openSession();
    run(session, "CREATE TABLE t (id BIGINT PRIMARY KEY, s VARCHAR)");
    run(session, "INSERT INTO t VALUES (1, 'x')");
  }

  @AfterAll
  void end() {
    cluster.close();
  }

  private void refused(String sql) throws SQLException {
    SQLException refusal = catchThrowableOfType(SQLException.class, () -> run(session, sql));
    session.rollback();
    assertThat((Throwable) refusal).as(sql).isNotNull();
    assertThat(REFUSED).as("%s: %s", sql, refusal).contains(refusal.getSQLState());
  }

  private void assertNoDatabaseEnded() throws SQLException {
    assertThat(value(session, "SELECT COUNT(*) FROM t")).isEqualTo(1L);
    assertThat(LocalSqlCluster.compareAll(cluster.client()).isEqual()).isTrue();
    assertThat(cluster.endings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "REPEAT('x', 900000000)",
        "REPEAT(s, 900000000)",
        "SPACE(900000000)",
        "CAST(s AS CHAR(900000000))",
        "CAST('x' AS BINARY(1G))",
        "LPAD(s, 900000000)",
        "RPAD('x', 900000000, 'y')",
        "REPLACE(SPACE(1000000), ' ', SPACE(1000000))",
        "REGEXP_REPLACE(SPACE(1000000), ' ', SPACE(1000000))",
      })
  void aTextWithoutEndIsRefused(String text) throws SQLException {
    refused("SELECT " + text + " FROM t");
    refused("UPDATE t SET s = " + text);
    refused("INSERT INTO t SELECT 2, " + text + " FROM t");
    refused("CREATE TABLE u AS SELECT " + text + " AS a FROM t");
    session.setAutoCommit(false);
    refused("UPDATE t SET s = " + text);
    session.setAutoCommit(true);
    assertNoDatabaseEnded();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT x, COUNT(*) FROM SYSTEM_RANGE(1, 1000000000) GROUP BY x",
        "SELECT ARRAY_AGG(REPEAT(x, 100000) ORDER BY x) FROM SYSTEM_RANGE(1, 1000000000)",
        "SELECT ARRAY_AGG(LPAD(x, 4000000) ORDER BY x) FROM SYSTEM_RANGE(1, 1000000000)",
        "WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r) SELECT COUNT(*) FROM r",
      })
  void aQueryWithoutEndIsEnded(String query) throws SQLException {
    refused(query);
    session.setAutoCommit(false);
    run(session, "UPDATE t SET s = 'y'");
    refused(query);
    session.setAutoCommit(true);
    assertNoDatabaseEnded();
  }

  @Test
  void aChangeWithoutEndIsTriedByOneFirst() throws SQLException {
    refused(
        "INSERT INTO t SELECT x, COUNT(*) FROM SYSTEM_RANGE(1, 1000000000) GROUP BY x HAVING x > 1");
    refused("UPDATE t SET s = (SELECT COUNT(DISTINCT x) FROM SYSTEM_RANGE(1, 1000000000))");
    assertNoDatabaseEnded();
  }

  @Test
  void aTypeWithoutEndIsRefused() throws SQLException {
    refused("CREATE TABLE u (a CHAR(900000000))");
    SQLException refusal =
        catchThrowableOfType(SQLException.class, () -> run(session, "CREATE DOMAIN d AS VARCHAR"));
    assertThat((Throwable) refusal).hasMessageContaining("how long");
    run(session, "CREATE DOMAIN d AS VARCHAR(100)");
    assertNoDatabaseEnded();
  }

  @Test
  void aTextThatGrowsIsRefusedInTime() throws SQLException {
    run(session, "CREATE TABLE g (id INT PRIMARY KEY, s VARCHAR, c CLOB)");
    run(session, "INSERT INTO g VALUES (1, 'x', 'x')");
    for (int i = 0; i < 22; i++) {
      run(session, "UPDATE g SET s = s || s, c = c || c");
    }
    refused("UPDATE g SET s = s || s");
    refused("UPDATE g SET c = c || c");
    run(session, "DROP TABLE g");
    assertNoDatabaseEnded();
  }
}
