package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.Scratch;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.engine.Engine.Patience;
import java.sql.SQLException;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

@Tag("slow")
@Timeout(60)
class PostgresEngineTest {
  private Engine engine;

  @BeforeEach
  void start() throws Exception {
    engine = Scratch.engine();
    engine.clear();
    Scratch.define(engine, "", "CREATE TABLE t (id INT PRIMARY KEY, v INT)");
    EngineTransaction load = engine.begin("", Patience.SHORT);
    run(load, "INSERT INTO t VALUES (1, 10), (2, 20)");
    load.commit();
  }

  @AfterEach
  void end() {
    if (engine != null) {
      engine.close();
    }
  }

  static SqlResult run(EngineTransaction in, String sql, Object... parameters) throws SQLException {
    return in.execute(
        sql, Arrays.stream(parameters).map(SqlParameter::of).toList(), 0, SqlStatement.Keys.NONE);
  }

  private static Object value(EngineTransaction in, String sql) throws SQLException {
    return run(in, sql).rowsOrNull().rows().get(0)[0];
  }

  private void change(String sql) throws SQLException {
    EngineTransaction other = engine.begin("", Patience.SHORT);
    run(other, sql);
    other.commit();
  }

  @Test
  void theSnapshotIsTakenAtTheBeginning() throws SQLException {
    EngineTransaction early = engine.begin("", Patience.LONG);
    change("UPDATE t SET v = 11 WHERE id = 1");
    assertThat(value(early, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    early.rewind();
    assertThat(value(early, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    early.rollback();
    EngineTransaction late = engine.begin("", Patience.LONG);
    assertThat(value(late, "SELECT v FROM t WHERE id = 1")).isEqualTo(11);
    late.rollback();
  }

  @Test
  void theSchemaIsChosenAnewWithinATransaction() throws SQLException {
    Scratch.define(engine, "", "CREATE SCHEMA elsewhere");
    String elsewhere = "elsewhere";
    assertThat(engine.schemas()).contains(elsewhere);
    Scratch.define(engine, elsewhere, "CREATE TABLE t (id INT PRIMARY KEY, v INT)");
    EngineTransaction transaction = engine.begin("", Patience.LONG);
    run(transaction, "UPDATE t SET v = 11 WHERE id = 1");
    connection(transaction).run("SAVEPOINT s_s");
    transaction.useSchema(elsewhere);
    run(transaction, "INSERT INTO t VALUES (1, 77)");
    assertThat(value(transaction, "SELECT v FROM t")).isEqualTo(77);
    ((PostgresTransaction) transaction).rollbackTo("s");
    assertThat(value(transaction, "SELECT COUNT(*) FROM t")).isEqualTo(0L);
    transaction.rewind();
    assertThat(value(transaction, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    transaction.useSchema(elsewhere);
    transaction.rewind();
    assertThat(value(transaction, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    transaction.useSchema(elsewhere);
    run(transaction, "INSERT INTO t VALUES (2, 78)");
    transaction.commit();
    EngineTransaction late = engine.begin("", Patience.SHORT);
    assertThat(value(late, "SELECT COUNT(*) FROM t")).isEqualTo(2L);
    late.rollback();
  }

  private CompletableFuture<SqlResult> changing(EngineTransaction in) throws Exception {
    CompletableFuture<SqlResult> changed =
        CompletableFuture.supplyAsync(() -> {
          try {
            return run(in, "UPDATE t SET v = v + 1 WHERE id = 1");
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        });
    assertThatThrownBy(() -> changed.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    return changed;
  }

  private static JdbcConnection connection(EngineTransaction transaction) {
    return ((PostgresTransaction) transaction).connection();
  }

  @Test
  void aWaitForWhoHasWaitedCanBeCancelled() throws Exception {
    EngineTransaction one = engine.begin("", Patience.LONG);
    EngineTransaction two = engine.begin("", Patience.LONG);
    EngineTransaction three = engine.begin("", Patience.LONG);
    run(one, "UPDATE t SET v = 11 WHERE id = 1");
    CompletableFuture<SqlResult> second = changing(two);
    one.rollback();
    assertThat(second.get(20, TimeUnit.SECONDS).updateCount()).isEqualTo(1);
    CompletableFuture<SqlResult> third = changing(three);
    connection(three).cancel();
    assertThatThrownBy(() -> third.get(20, TimeUnit.SECONDS))
        .cause()
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(engine.kindOf(e)).isEqualTo(FailureKind.CANCELLED));
    three.rollback();
    two.rollback();
  }

  @Test
  void ofTwoThatChangeARowTheSecondConflicts() throws SQLException {
    EngineTransaction late = engine.begin("", Patience.LONG);
    change("UPDATE t SET v = 11 WHERE id = 1");
    assertConflict(late, "UPDATE t SET v = 12 WHERE id = 1");
    // What the engine has given up is not committed silently.
    assertThatThrownBy(late::commit).isInstanceOf(SQLException.class);
    EngineTransaction after = engine.begin("", Patience.LONG);
    assertThat(value(after, "SELECT v FROM t WHERE id = 1")).isEqualTo(11);
    after.rollback();
  }

  private void assertConflict(EngineTransaction in, String sql) {
    assertThatThrownBy(() -> run(in, sql))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(engine.kindOf(e)).isEqualTo(FailureKind.CONFLICT));
  }

  @Test
  void afterAConflictTheSnapshotCanStillBeHad() throws SQLException {
    EngineTransaction late = engine.begin("", Patience.LONG);
    change("UPDATE t SET v = 11 WHERE id = 1");
    assertConflict(late, "UPDATE t SET v = 12 WHERE id = 1");
    late.rewind();
    assertThat(value(late, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    run(late, "UPDATE t SET v = 22 WHERE id = 2");
    late.commit();
    EngineTransaction after = engine.begin("", Patience.LONG);
    assertThat(value(after, "SELECT v FROM t WHERE id = 2")).isEqualTo(22);
    after.rollback();
  }

  @Test
  void shortPatienceEndsSoonAndSaysSo() throws SQLException {
    EngineTransaction holder = engine.begin("", Patience.LONG);
    run(holder, "UPDATE t SET v = 11 WHERE id = 1");
    EngineTransaction waiting = engine.begin("", Patience.SHORT);
    assertThatThrownBy(() -> run(waiting, "UPDATE t SET v = 12 WHERE id = 1"))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(engine.kindOf(e)).isEqualTo(FailureKind.LOCKED));
    waiting.rollback();
    holder.rollback();
  }

  @Test
  void afterAnImpatientWaitTheTransactionGoesOn() throws SQLException {
    EngineTransaction holder = engine.begin("", Patience.LONG);
    run(holder, "UPDATE t SET v = 11 WHERE id = 1");
    EngineTransaction waiting = engine.begin("", Patience.SHORT);
    connection(waiting).run("SAVEPOINT s_a");
    assertThatThrownBy(() -> run(waiting, "UPDATE t SET v = 12 WHERE id = 1"))
        .isInstanceOf(SQLException.class);
    holder.rollback();
    ((PostgresTransaction) waiting).rollbackTo("a");
    run(waiting, "UPDATE t SET v = 12 WHERE id = 1");
    waiting.commit();
  }

  @Test
  void whatWaitsForALockCanBeCancelled() throws Exception {
    EngineTransaction holder = engine.begin("", Patience.LONG);
    run(holder, "UPDATE t SET v = 11 WHERE id = 1");
    EngineTransaction waiting = engine.begin("", Patience.LONG);
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<FailureKind> failure =
        CompletableFuture.supplyAsync(() -> {
          begun.countDown();
          try {
            run(waiting, "UPDATE t SET v = 12 WHERE id = 1");
            return null;
          } catch (SQLException e) {
            return engine.kindOf(e);
          }
        });
    begun.await();
    FailureKind found = null;
    while (found == null) {
      connection(waiting).cancel();
      try {
        found = failure.get(50, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // It had not begun to wait.
      }
    }
    assertThat(found).isEqualTo(FailureKind.CANCELLED);
    waiting.rewind();
    holder.rollback();
    run(waiting, "UPDATE t SET v = 13 WHERE id = 1");
    waiting.commit();
  }

  @Test
  void tablesAreDescribedDumpedAndLoaded() throws SQLException {
    Scratch.define(
        engine, "", "CREATE TABLE u (k INT GENERATED BY DEFAULT AS IDENTITY, a VARCHAR(10))");
    Scratch.define(
        engine, "", "ALTER TABLE u ADD CONSTRAINT u_t FOREIGN KEY (k) REFERENCES t (id)");
    change("INSERT INTO u (k, a) VALUES (1, 'one')");
    List<TableInfo> tables = engine.tables();
    assertThat(tables).hasSize(2);
    assertThat(tables.get(0).primaryKey()).hasSize(1);
    assertThat(tables.get(1).columns().get(0).identity()).isTrue();
    EngineTransaction reader = engine.begin("", Patience.LONG);
    Object[][] kept = new Object[1][];
    reader.forEachRow(tables.get(1), row -> kept[0] = row);
    reader.rollback();
    change("DELETE FROM u");
    change("DELETE FROM t");
    try (Engine.Loader loader = engine.loader()) {
      // The row that it refers to comes later.
      loader.add(tables.get(1), kept[0]);
      loader.add(tables.get(0), new Object[] {1, null});
      loader.finish();
    }
    EngineTransaction after = engine.begin("", Patience.LONG);
    assertThat(value(after, "SELECT a FROM u JOIN t ON t.id = u.k")).isEqualTo("one");
    after.rollback();
  }

  @Test
  void itSaysWhatItIs() throws SQLException {
    assertThat(engine.properties())
        .containsEntry("getDatabaseProductName", "PostgreSQL")
        .containsEntry("supportsSavepoints", true)
        .doesNotContainKey("getURL");
  }

  /** For the day that something gets past the planner. */
  @Test
  void statementsHaveNoRightsOutsideTheDatabase() throws SQLException {
    String read = "pg_read_file('PG_VERSION')";
    EngineTransaction transaction = engine.begin("", Patience.SHORT);
    assertThatThrownBy(() -> run(transaction, "SELECT " + read))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("42501"));
    transaction.rollback();
  }

  @Test
  void elementsOfArraysAreValuesLikeOthers() throws SQLException {
    EngineTransaction transaction = engine.begin("", Patience.SHORT);
    assertThat(value(transaction, "SELECT ARRAY[ARRAY[TIME '10:00:00.000001', NULL]]"))
        .isEqualTo(new Object[] {new Object[] {LocalTime.of(10, 0, 0, 1000), null}});
    transaction.rollback();
  }

  @Test
  void aResultDoesNotDependOnEarlierValuesOfItsStatement() throws SQLException {
    EngineTransaction transaction = engine.begin("", Patience.SHORT);
    for (Object given : List.of(1, "2", 2.5, 1L << 40)) {
      assertThat(run(transaction, "SELECT ?", given).rowsOrNull().rows().get(0))
          .containsExactly(given);
    }
    transaction.rollback();
  }

  @Test
  void aConnectionThatWasInUseDuringADefinitionIsNotUsedAgain() throws SQLException {
    Scratch.define(engine, "", "CREATE TABLE grows (a INT)");
    EngineTransaction early = engine.begin("", Engine.Patience.SHORT);
    early.execute("SELECT * FROM grows", List.of(), 0, SqlStatement.Keys.NONE);
    early.rollback();
    EngineTransaction lingering = engine.begin("", Engine.Patience.SHORT);
    Scratch.define(engine, "", "ALTER TABLE grows ADD COLUMN b INT");
    lingering.rollback();

    EngineTransaction late = engine.begin("", Engine.Patience.SHORT);
    try {
      assertThat(
              late.execute("SELECT * FROM grows", List.of(), 0, SqlStatement.Keys.NONE)
                  .rowsOrNull()
                  .columns())
          .hasSize(2);
    } finally {
      late.rollback();
    }
  }

  /** A transaction's seed has 48 random bits, so it repeats in a large database. */
  @Test
  void uuidsDifferWhenOnlyTheTimeDoes() throws SQLException {

    String draw = EngineControl.OWN_SCHEMA + ".gen_random_uuid";
    EngineTransaction transaction = engine.begin("", Patience.SHORT);
    List<Object> uuids = new ArrayList<>();
    for (long time : new long[] {1, 2, 1}) {
      connection(transaction).run(PostgresTransactionControl.context(time, 7));
      uuids.add(value(transaction, "SELECT " + draw + "()"));
    }
    transaction.rollback();

    assertThat(uuids.get(0)).isNotEqualTo(uuids.get(1)).isEqualTo(uuids.get(2));
  }

  /** A quota, a limit of files and a disk that became read-only have no state of their own. */
  @ParameterizedTest
  @CsvSource({
    "XX000, md.c, FATAL",
    "42501, md.c, FATAL",
    "XX000, buffile.c, FATAL",
    "XX000, lsyscache.c, STATEMENT",
    "42501, aclchk.c, STATEMENT"
  })
  void whatFailsAtItsFilesIsNotTheStatementsDoing(String state, String source, FailureKind kind) {
    String told = String.join("\0", "SERROR", "C" + state, "Mit failed", "F" + source, "");
    assertThat(engine.kindOf(new PSQLException(new ServerErrorMessage(told)))).isEqualTo(kind);
  }

  /** Replicas do not use their connections equally often. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'(1,2)'::point",
        "'(1,2),(3,4)'::box",
        "ARRAY['(1,2)'::point]",
        "0.00000010",
        "1e20::numeric",
        "'Infinity'::numeric",
        "0.1::real",
        "'24:00'::time",
        "'24:00+02'::timetz",
        "'infinity'::date",
        "'0044-03-15 BC'::date",
        "'1500-01-01'::date",
        "'1500-01-01 10:00'::timestamp",
        "'-infinity'::timestamptz",
        "4000000000::oid",
        "ARRAY[4000000000::oid]",
        "'[2:3]={1,2}'::int[]",
        "ARRAY[0.1::real]",
        "ARRAY['a'::bytea]"
      })
  void aValueIsTheSameHoweverOftenItWasAskedFor(String value) throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    Object[] first = run(transaction, "SELECT " + value).rowsOrNull().rows().get(0);
    for (int i = 0; i < 10; i++) {
      assertThat(run(transaction, "SELECT " + value).rowsOrNull().rows().get(0))
          .as(value)
          .isEqualTo(first);
    }
    transaction.rollback();
  }
}
