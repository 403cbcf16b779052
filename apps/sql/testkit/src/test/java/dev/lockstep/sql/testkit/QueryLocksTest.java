package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A plain query's lock on its table lasts as long as in PostgreSQL. */
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class QueryLocksTest extends SharedDatabase {
  @BeforeEach
  void begin() throws SQLException {
    run("drop table if exists a, b", "create table a (n int)", "create table b (id serial, n int)");
    session.setAutoCommit(false);
    other.setLockTimeoutMillis(200);
  }

  private boolean isLocked(String table) {
    try {
      SessionTest.run(other, "truncate " + table);
      return false;
    } catch (SQLException e) {
      assertThat(e.getSQLState()).isEqualTo("55P03");
      return true;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"select * from b", "insert into b (n) values (1)"})
  void aRollbackToASavepointFreesOnlyLaterLocks(String later) throws SQLException {
    run("select * from a");
    session.setSavepoint("s");
    for (int i = 0; i < 12; i++) {
      run(later);
    }
    session.rollbackTo("s");

    assertThat(isLocked("a")).isTrue();
    assertThat(isLocked("b")).isFalse();
  }

  @Test
  void aStatementThatIsRunAgainKeepsTheLocksOfEarlierQueries() throws SQLException {
    run("select * from a", "insert into b (n) select generate_series(1, 3)");

    assertThat(isLocked("a")).isTrue();
  }

  @Test
  void aFailureFreesThemAtOnce() throws SQLException {
    run("select * from a");
    fails("22012", () -> run("select 1 / 0"));

    assertThat(isLocked("a")).isFalse();
  }
}
