package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.assertState;
import static dev.lockstep.sql.testkit.SessionTest.run;
import static dev.lockstep.sql.testkit.SessionTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlCommand;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Advisory locks, and what else programs for PostgreSQL ask of their sessions. */
@Timeout(120)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class AdvisoryLockTest {
  private static final String TRY = "SELECT pg_try_advisory_xact_lock(1)";

  private static LocalSqlCluster cluster;
  private SqlSession one;
  private SqlSession two;

  @BeforeAll
  static void start() {
    cluster = LocalSqlCluster.start();
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @BeforeEach
  void open() throws SQLException {
    one = cluster.client().openSession();
    two = cluster.client().openSession();
  }

  @AfterEach
  void close() throws SQLException {
    one.close();
    two.close();
  }

  @Test
  void aSessionHasALockUntilItHasUnlockedItAsOften() throws SQLException {
    run(one, "SELECT pg_advisory_lock(?)", 1L);
    assertThat(value(one, "SELECT pg_try_advisory_lock(1)")).isEqualTo(true);
    assertThat(value(two, "SELECT pg_advisory_unlock(1)")).isEqualTo(false);
    assertThat(value(one, "SELECT pg_advisory_unlock(1)")).isEqualTo(true);
    assertThat(value(two, TRY)).isEqualTo(false);
    assertThat(value(one, "SELECT pg_advisory_unlock(1)")).isEqualTo(true);
    assertThat(value(two, TRY)).isEqualTo(true);
    assertThat(value(one, TRY)).as("with auto-commit the transaction was over").isEqualTo(true);
  }

  @Test
  void aReadOnlyTransactionTakesAnyForm() throws SQLException {
    one.setReadOnly(true);
    one.setAutoCommit(false);
    run(one, "SELECT pg_advisory_xact_lock(1, 2)");
    assertThat(value(two, "SELECT pg_try_advisory_xact_lock(1, 2)")).isEqualTo(false);
  }

  @Test
  void aTransactionHasALockUntilTheApplicationEndsIt() throws SQLException {
    one.setAutoCommit(false);
    run(one, TRY);
    run(one, "CREATE TABLE t (id INT PRIMARY KEY)");
    assertThat(value(two, TRY)).isEqualTo(false);
    one.commit();
    assertThat(value(two, TRY)).isEqualTo(true);
    run(one, TRY);
    one.rollback();
    assertThat(value(two, TRY)).isEqualTo(true);
  }

  @Test
  void whoWaitsGetsTheLockOfASessionThatIsClosed() throws Exception {
    run(one, "SELECT pg_advisory_lock(1)");
    two.setTimeoutMillis(2000);
    assertState("57014", () -> run(two, "SELECT pg_advisory_lock(1)"));
    two.setTimeoutMillis(20_000);
    FutureTask<Object> waiting = new FutureTask<>(() -> value(two, "SELECT pg_advisory_lock(1)"));
    new Thread(waiting).start();
    one.close();
    assertThat(waiting.get()).isEqualTo("");
  }

  @Test
  void theRoleCanBeSetToWhatItIsAndThePathByAFunction() throws SQLException {
    run(one, "SET ROLE '" + value(one, "SELECT CURRENT_USER") + "'");
    assertState("0A000", () -> run(one, "SET ROLE 'another'"));
    run(one, "CREATE SCHEMA s");
    run(one, "SELECT set_config('search_path', ?, false)", "\"s\", public");
    assertThat(value(one, "SHOW search_path")).isEqualTo("s");
  }

  @Test
  @Tag("slow")
  void aLockIsKeptForLongerThanItIsLent() throws Exception {
    run(one, "SELECT pg_advisory_lock(1)");
    TimeUnit.MICROSECONDS.sleep(SqlCommand.Lock.LEASE_MICROS * 6 / 5);
    assertThat(value(two, TRY)).isEqualTo(false);
    assertThat(one.isClosed()).isFalse();
  }
}
