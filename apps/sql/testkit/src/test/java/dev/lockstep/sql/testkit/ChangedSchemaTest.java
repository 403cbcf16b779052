package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Statements that the committee runs for a transaction which has changed the schema. */
@Timeout(120)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class ChangedSchemaTest {
  private static LocalSqlCluster cluster;
  private SqlSession session;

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

  @BeforeEach
  void changeTheSchema() throws SQLException {
    session = cluster.client().openSession();
    run(session, "CREATE TABLE t (id serial PRIMARY KEY, s text)");
    session.setAutoCommit(false);
    run(session, "ALTER TABLE t ADD n int");
  }

  @AfterEach
  void compare() throws SQLException {
    session.rollback();
    session.setAutoCommit(true);
    assertThat(LocalSqlCluster.compareAll(cluster.client()).isEqual()).isTrue();
    run(session, "DROP TABLE t");
    session.close();
  }

  private static SqlResult run(SqlSession in, String sql) throws SQLException {
    return in.execute(SqlStatement.of(sql));
  }

  private static Object value(SqlSession in, String sql) throws SQLException {
    return run(in, sql).rowsOrNull().rows().getFirst()[0];
  }

  @Test
  void everyReplicaExecutesWhatWritesMoreThanAnEffectHolds() throws SQLException {
    run(
        session,
        "INSERT INTO t (id, s) SELECT x, lpad('x', 1000000, 'x') FROM generate_series(1, 26) x");
    assertThat(run(session, "UPDATE t SET s = now() WHERE id < 3 AND s LIKE 'x%'").updateCount())
        .isEqualTo(2);
    assertThat(value(session, "SELECT count(*) FROM t WHERE s = now()::text")).isEqualTo(2L);
    session.commit();

    assertThat(value(session, "SELECT count(*) FROM t")).isEqualTo(26L);
  }

  @Test
  void aSequenceThatItHasMadeOrRestartedGoesOnAfterTheCommit() throws SQLException {
    run(session, "ALTER SEQUENCE t_id_seq RESTART");
    run(session, "CREATE SEQUENCE mine START 10 OWNED BY t.n");
    run(session, "INSERT INTO t (n) SELECT nextval('mine') FROM generate_series(1, 3)");
    run(session, "ALTER SEQUENCE mine RENAME TO renamed");
    assertThat(value(session, "SELECT nextval('renamed')")).isEqualTo(13L);
    session.commit();

    assertThat(value(session, "SELECT nextval('t_id_seq') || ' ' || nextval('renamed')"))
        .isEqualTo("4 14");
  }

  @ParameterizedTest
  @CsvSource({"RENAME TO other, other", "OWNED BY t.n, t_id_seq"})
  void aRollbackGivesNoValuesOfAnUnchangedSequenceBack(String change, String name)
      throws SQLException {
    run(session, "ALTER SEQUENCE t_id_seq " + change);
    assertThat(value(session, "SELECT nextval('%s')".formatted(name))).isEqualTo(1L);
    run(session, "INSERT INTO t (n) SELECT generate_series(1, 3)");
    session.rollback();
    assertThat(value(session, "SELECT nextval('t_id_seq')")).isEqualTo(5L);

    run(session, "ALTER SEQUENCE t_id_seq RENAME TO other");
    run(session, "SELECT setval('other', 20)");
    assertThat(value(session, "INSERT INTO t DEFAULT VALUES RETURNING id")).isEqualTo(21);
    session.commit();
    assertThat(value(session, "SELECT nextval('other')")).isEqualTo(22L);
  }

  @Test
  void othersWaitForASequenceThatItHasChanged() throws Exception {
    run(session, "ALTER SEQUENCE t_id_seq MAXVALUE 1000");
    assertThat(value(session, "SELECT nextval('t_id_seq')")).isEqualTo(1L);
    try (SqlSession other = cluster.client().openSession()) {
      FutureTask<Object> next = new FutureTask<>(() -> value(other, "SELECT nextval('t_id_seq')"));
      Thread.ofVirtual().start(next);
      assertThatExceptionOfType(TimeoutException.class)
          .isThrownBy(() -> next.get(1, TimeUnit.SECONDS));

      session.commit();

      assertThat(next.get()).isEqualTo(2L);
    }
  }

  @Test
  void statementsAreDescribedAsItHasTheSchema() throws SQLException {
    assertThat(session.describe("SELECT * FROM t").columnsOrNull()).hasSize(3);
    session.setSavepoint("s");
    run(session, "ALTER TABLE t DROP s");
    assertThat(run(session, "SELECT * FROM t").rowsOrNull().columns()).hasSize(2);
    session.rollbackTo("s");
    assertThat(run(session, "SELECT * FROM t").rowsOrNull().columns()).hasSize(3);
  }

  @Test
  void aStatementCanBeCancelled() throws Exception {
    FutureTask<SqlResult> endless =
        new FutureTask<>(() ->
            run(
                session,
                "INSERT INTO t (id) SELECT count(*) FROM generate_series(1, 99999) a, generate_series(1, 99999) b"));
    Thread.ofPlatform().start(endless);
    for (int i = 0; i < 50 && !endless.isDone(); i++) {
      Thread.sleep(200);
      session.cancel();
    }

    assertThat(endless).isDone();
    assertThat(endless.exceptionNow())
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57014"));
  }
}
