package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionContract.run;
import static dev.lockstep.sql.testkit.SessionContract.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.client.SqlVariant;
import dev.lockstep.sql.server.engine.H2Engine;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.h2.util.StringUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that would fill the heap, in a JVM that then exits as a replica does. */
@Timeout(ReplicaJvm.TIMEOUT_SECONDS + 30)
@Tag("integration")
class LargeValuesTest {
  private static final String ROWS = " FROM t, SYSTEM_RANGE(1, 4000)";
  private static final List<String> QUERIES =
      List.of(
          repeatedly("'x'", "v || v"),
          repeatedly("'€'", "CONCAT(v, v, v)"),
          repeatedly("X'00'", "v || v"),
          repeatedly("'x'", "RAWTOHEX(v)"),
          repeatedly("'xy'", "INSERT(v, 1, 1, v)"),
          repeatedly("JSON '1'", "JSON_ARRAY(v, v)"),
          "SELECT LENGTH(" + "RAWTOHEX(".repeat(10) + "SPACE(10000)" + ")".repeat(11),
          "SELECT LENGTH(s" + " || s".repeat(500) + ") FROM t",
          "SELECT LENGTH(REGEXP_REPLACE(s, '.+', REPEAT('$0', 500))) FROM t",
          "SELECT s || x" + ROWS,
          "SELECT COUNT(*) FROM (SELECT s || x v" + ROWS + ")",
          "SELECT COUNT(*)" + ROWS + " GROUP BY x || s",
          "SELECT MAX(x || s) OVER (PARTITION BY x)" + ROWS,
          "SELECT UPPER(COALESCE(s, 'y' || x))" + ROWS,
          "SELECT s || x FROM t, SYSTEM_RANGE(1, 12)",
          "SELECT LISTAGG(s) WITHIN GROUP (ORDER BY x)" + ROWS,
          "SELECT LISTAGG(s, '€') WITHIN GROUP (ORDER BY x)" + ROWS,
          "SELECT ARRAY_AGG(s ORDER BY x)" + ROWS,
          "SELECT LENGTH(CAST(ARRAY_AGG(s ORDER BY x) AS VARCHAR))" + ROWS,
          "SELECT s" + ", s".repeat(1000) + " FROM t");

  @TempDir Path folder;

  private static String repeatedly(String first, String next) {
    return "WITH RECURSIVE r (n, v) AS (SELECT 1, %s UNION ALL SELECT n + 1, %s FROM r WHERE n < 60)"
            .formatted(first, next)
        + " SELECT COUNT(v) FROM r";
  }

  @Test
  void queriesFailAndTheReplicaGoesOn() throws Exception {
    ReplicaJvm.run(getClass(), folder, "-Xmx192m -XX:+UseParallelGC -XX:MaxNewSize=64m");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xmx256m -XX:+UseG1GC", "-Xmx768m -XX:+UseParallelGC"})
  @Tag("release")
  void queriesFailWithOtherHeapsToo(String options) throws Exception {
    ReplicaJvm.run(getClass(), folder, options);
  }

  public static void main(String[] arguments) throws Exception {
    H2Engine engine = H2Engine.inFile(Path.of(arguments[0], "lockstep"));
    try (LocalSqlCluster cluster =
        LocalSqlCluster.builder().size(1, 0).engine(id -> engine).start()) {
      SqlSession session =
          cluster
              .newClient(new SqlClientSettings(SqlVariant.OPTIMISED, 120_000, 120_000, 16))
              .openSession();
      query(session);
      sort(session);
      assertThat(cluster.endings()).isEmpty();
    }
  }

  private static void query(SqlSession session) throws SQLException {
    run(session, "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR)");
    run(session, "INSERT INTO t VALUES (1, REPEAT('x', 3000000))");
    assertThat(value(session, "SELECT MAX(LENGTH(s || x)) FROM t, SYSTEM_RANGE(1, 100)"))
        .as("a query that makes more garbage than the heap holds")
        .isEqualTo(3_000_003L);
    long before = usedMib();
    for (String query : QUERIES) {
      System.out.printf("%.150s%n", query);
      assertRefused(session, query);
      assertThat(usedMib()).as("its memory is free again").isLessThan(before + 16);
    }
    for (int i = 10; i < 20; i++) {
      assertThat(value(session, "SELECT LENGTH(v) FROM (SELECT s || " + i + " v FROM t)"))
          .isEqualTo(3_000_002L);
    }
    assertThat(usedMib()).as("queries that fit leave nothing behind").isLessThan(before + 16);
    assertRefused(session, "UPDATE t SET s = (" + QUERIES.get(0) + ")");
    session.setAutoCommit(false);
    run(session, "DELETE FROM t");
    assertRefused(session, QUERIES.get(0));
    assertThat(value(session, "SELECT LENGTH(s) FROM t")).isEqualTo(3_000_000L);
  }

  /** In H2's file for sorted results, rows that compare as equal become copies of one. */
  private static void sort(SqlSession session) throws SQLException {
    session.setAutoCommit(true);
    run(session, "CREATE TABLE a (id INT PRIMARY KEY, s VARCHAR_IGNORECASE(1), v VARCHAR)");
    run(session, "INSERT INTO a SELECT x, CASEWHEN(x > 40, 'a', 'A'), '' FROM SYSTEM_RANGE(1, 80)");
    run(session, "UPDATE a SET v = SPACE(100000)");
    run(session, "CREATE TABLE sorted AS SELECT s, v FROM a ORDER BY s");
    assertThat(value(session, "SELECT COUNT(*) FROM sorted WHERE ASCII(s) = 65")).isEqualTo(40L);
  }

  private static long usedMib() {
    StringUtils.clearCache();
    System.gc();
    return (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) >> 20;
  }

  private static void assertRefused(SqlSession session, String sql) throws SQLException {
    assertThatThrownBy(() -> run(session, sql))
        .isInstanceOfSatisfying(
            SQLException.class,
            e -> assertThat(e.getSQLState()).as("%s", e).isIn("53200", "54000"));
    session.rollback();
  }
}
