package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** Locks, sequences and notifications behave through the front as they do in PostgreSQL. */
@Timeout(60)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SessionFeaturesTest {
  private static final String NEXT =
      "INSERT INTO counter VALUES (%d, 1) ON CONFLICT (id) DO UPDATE SET n = counter.n + 1 RETURNING n";

  @TempDir static Path folder;
  private static Front group;
  private Connection one;
  private Connection other;

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 4);
    try (Connection connection = group.front.connect()) {
      run(
          connection,
          """
          CREATE TABLE counter (id int PRIMARY KEY, n int);
          INSERT INTO counter SELECT id, 0 FROM generate_series(1, 9) id;
          CREATE TABLE note (id serial PRIMARY KEY, counter int UNIQUE REFERENCES counter DEFERRABLE INITIALLY DEFERRED);
          CREATE FUNCTION add_note(k int) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO note (counter) VALUES (k);
            NOTIFY notes, 'added';
            RETURN currval('note_id_seq');
          END $$;
          CREATE FUNCTION make(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
            EXECUTE format('CREATE TABLE %I (n int)', name);
          END $$\
          """);
    }
  }

  @AfterAll
  static void stop() throws SQLException {
    if (group != null) {
      try (Front closed = group) {
        assertThat(LocalSqlCluster.compareAll(closed.cluster.client()).isEqual()).isTrue();
        assertThat(closed.cluster.endings()).isEmpty();
      }
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    one = group.front.connect();
    other = group.front.connect();
  }

  @AfterEach
  void close() throws SQLException {
    one.close();
    other.close();
  }

  @ParameterizedTest
  @CsvSource({"UTC, 1", "Europe/Berlin, 11"})
  void aWaiterDoesNotTakeTheNumberThatTheHolderHasSeen(String zone, int id) throws Exception {
    run(one, "SET TIME ZONE '" + zone + "'; BEGIN");
    assertThat(Front.value(one, NEXT.formatted(id))).isEqualTo("1");
    FutureTask<String> second = waiting(other, NEXT.formatted(id));
    run(one, "COMMIT");
    assertThat(second.get()).isEqualTo("2");
  }

  @Test
  void aTimeoutEndsAWaitAndASavepointMendsIt() throws Exception {
    run(one, "BEGIN; SELECT pg_advisory_lock(1, 2); " + NEXT.formatted(2));
    run(other, "BEGIN; SAVEPOINT s");
    for (String setting : List.of("lock_timeout", "statement_timeout")) {
      for (String wait : List.of(NEXT.formatted(2), "SELECT pg_advisory_lock_shared(1, 2)")) {
        run(other, "SET LOCAL " + setting + " = 150");
        fails(other, wait, setting.startsWith("lock") ? "55P03" : "57014");
        run(other, "ROLLBACK TO s");
      }
    }
    assertThat(Front.value(other, "SELECT n FROM counter WHERE id = 2")).isEqualTo("0");
  }

  /** One long row is enough to make it large. */
  @Test
  void aLargeStatementRunsInTheZoneOfItsSession() throws Exception {
    String large =
        "INSERT INTO scan VALUES (timestamp '2024-06-02 09:00', repeat('0123456789', 2600000))";
    run(one, "CREATE TABLE scan (at timestamptz, image text); SET TIME ZONE 'Asia/Tokyo'");
    run(one, large);
    assertThat(Front.value(other, "SELECT at = '2024-06-02 00:00Z' FROM scan")).isEqualTo("t");

    // A checkpoint would load the row in UTC, where it does not hold.
    run(one, "TRUNCATE scan; ALTER TABLE scan ADD CHECK (extract(hour FROM at) = 9)");
    fails(one, large, "54000");
    run(one, "DROP TABLE scan");
  }

  @Test
  void aRowNamesItsPartition() throws Exception {
    run(
        one,
        "CREATE TABLE shelf (n int) PARTITION BY LIST (n); CREATE TABLE shelf_1 PARTITION OF shelf DEFAULT");
    assertThat(Front.value(one, "INSERT INTO shelf VALUES (1) RETURNING tableoid::regclass"))
        .isEqualTo("shelf_1");
    assertThat(Front.value(one, "SELECT s.tableoid::regclass, * FROM shelf s"))
        .isEqualTo("shelf_1");
    assertThat(Front.value(one, "SELECT tableoid::regclass::text, count(*) FROM shelf GROUP BY 1"))
        .isEqualTo("shelf_1");
    fails(one, "SELECT tableoid FROM shelf", "0A000");
  }

  @Test
  void advisoryLocksWorkInAnyExpression() throws Exception {
    assertThat(
            Front.value(
                one,
                "SELECT count(*) FILTER (WHERE pg_try_advisory_lock_shared(hashtext('k' || id))) AS got FROM counter WHERE id < 4"))
        .isEqualTo("3");
    assertThat(
            Front.value(
                other,
                "SELECT pg_try_advisory_lock(hashtext('k1')) || ' ' || pg_try_advisory_xact_lock_shared(hashtext('k1'))"))
        .isEqualTo("false true");
    assertThat(
            Front.value(
                one,
                "SELECT pg_advisory_unlock_shared(hashtext('k2')) || ' ' || pg_advisory_unlock_shared(hashtext('k2'))"))
        .isEqualTo("true false");
    FutureTask<String> lock = waiting(other, "SELECT pg_advisory_lock(hashtext('k1'))");
    run(one, "SELECT pg_advisory_unlock_all()");
    assertThat(lock.get()).isEmpty();
  }

  @Test
  void currvalBelongsToTheSession() throws Exception {
    fails(one, "SELECT lastval()", "55000");
    String first = Front.value(one, "INSERT INTO note (counter) VALUES (1) RETURNING id");
    String second = Front.value(other, "SELECT add_note(2)");
    assertThat(
            Front.value(
                one, "SELECT currval(pg_get_serial_sequence('note', 'id')) || ' ' || lastval()"))
        .isEqualTo(first + " " + first);
    assertThat(Front.value(other, "SELECT lastval()"))
        .isEqualTo(second)
        .isEqualTo(group.value("SELECT id FROM note WHERE counter = 2"));
    run(one, "BEGIN; CREATE TABLE later (id serial); INSERT INTO later DEFAULT VALUES");
    assertThat(Front.value(one, "SELECT lastval()")).isEqualTo("1");
    run(one, "COMMIT; BEGIN; TRUNCATE later; INSERT INTO later DEFAULT VALUES; COMMIT");
    assertThat(Front.value(one, "SELECT lastval() || ' ' || currval('note_id_seq')"))
        .isEqualTo("2 " + first);
    run(one, "BEGIN; TRUNCATE later; INSERT INTO later DEFAULT VALUES; ROLLBACK");
    assertThat(Front.value(one, "SELECT lastval()")).isEqualTo("3");
  }

  @Test
  void setvalTakesEffectAtOnceAndOutlivesARollback() throws Exception {
    run(one, "CREATE SEQUENCE block");
    run(one, "BEGIN");
    assertThat(Front.value(one, "SELECT setval('block', nextval('block') + 99)")).isEqualTo("100");
    assertThat(Front.value(other, "SELECT nextval('block')")).isEqualTo("101");
    assertThat(Front.value(one, "SELECT nextval('block')")).isEqualTo("102");
    run(one, "ROLLBACK; BEGIN; SELECT pg_advisory_xact_lock(6); SELECT setval('block', 200)");
    assertThat(Front.value(other, "SELECT nextval('block')")).isEqualTo("201");
    run(other, "CREATE TABLE before_repetition ()");
    run(one, "CREATE TABLE after_setval (); COMMIT");
    assertThat(Front.value(other, "SELECT nextval('block')")).isEqualTo("202");
  }

  @Test
  void aStatementThatDrawsHoldsNobodyUpWhileItWaits() throws Exception {
    run(one, "BEGIN; SELECT add_note(3)");
    FutureTask<String> duplicate = waiting(other, "SELECT add_note(3)");
    run(one, "SELECT add_note(4); ROLLBACK");
    assertThat(duplicate.get()).isEqualTo(group.value("SELECT id FROM note WHERE counter = 3"));
  }

  @Test
  void notificationsArriveOnceAtTheCommit() throws Exception {
    run(other, "NOTIFY news, 'early'");
    run(one, "LISTEN news");
    run(other, "BEGIN; NOTIFY news, 'undone'; ROLLBACK");
    run(
        other,
        "BEGIN; NOTIFY news, 'a'; SAVEPOINT s; NOTIFY news, 'b'; ROLLBACK TO s; NOTIFY elsewhere; NOTIFY news, 'a'");
    run(
        other,
        "CREATE TABLE announced (n int); SELECT pg_notify('news', 'c'); COMMIT; NOTIFY news, 'end'");
    List<String> payloads = new ArrayList<>();
    while (!payloads.contains("end")) {
      Stream.of(one.unwrap(PGConnection.class).getNotifications(0))
          .map(PGNotification::getParameter)
          .forEach(payloads::add);
    }
    assertThat(payloads).containsExactly("a", "c", "end");
  }

  @Test
  void aDeferredConstraintFailsTheCommit() throws Exception {
    run(one, "BEGIN; INSERT INTO note (counter) VALUES (99)");
    fails(one, "COMMIT", "23503");
    fails(one, "INSERT INTO note (counter) VALUES (99)", "23503");
  }

  @Test
  void serializableRefusesWriteSkew() throws Exception {
    for (Connection each : List.of(one, other)) {
      run(each, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(n) FROM counter");
    }
    run(one, NEXT.formatted(3));
    run(other, NEXT.formatted(4) + "; COMMIT");
    fails(one, "COMMIT", "40001");
  }

  @Test
  void aTransactionUnderAnAdvisoryLockOutlivesTheDefinitionOfAnotherTable() throws Exception {
    run(
        one,
        "BEGIN; SELECT pg_advisory_xact_lock(5); "
            + NEXT.formatted(5)
            + "; SAVEPOINT s; "
            + NEXT.formatted(5));
    run(other, "SELECT make('made')");
    run(one, "INSERT INTO made VALUES (1); ROLLBACK TO s; INSERT INTO made VALUES (2)");
    run(one, "LOCK TABLE made; " + NEXT.formatted(5) + "; COMMIT");
    assertThat(
            group.value("SELECT n || ' ' || (SELECT sum(n) FROM made) FROM counter WHERE id = 5"))
        .isEqualTo("2 2");
    fails(one, "SELECT make('t' || id) FROM counter", "0A000");
  }

  @Test
  void serializableCountsAReadWhoseErrorWasCaught() throws Exception {
    run(one, "CREATE TABLE guest (id int); CREATE TABLE room (id int)");
    run(
        one,
        "CREATE FUNCTION has_guest() RETURNS boolean LANGUAGE plpgsql AS $$ DECLARE x int; BEGIN SELECT id INTO STRICT x FROM guest; RETURN true; EXCEPTION WHEN no_data_found THEN RETURN false; END $$");
    run(one, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT has_guest()");
    run(
        other,
        "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT * FROM room; INSERT INTO guest VALUES (1); COMMIT");
    fails(one, "INSERT INTO room VALUES (1); COMMIT", "40001");
  }

  @Test
  void aTableIsMadeFromAnyQueryThatCanFillOne() throws Exception {
    String query = " (n, total) AS SELECT x % 2, sum(x) FROM generate_series(1, 4) x GROUP BY 1";
    try (Statement statement = one.createStatement()) {
      assertThat(statement.executeUpdate("CREATE TABLE sums" + query)).isEqualTo(2);
    }
    run(one, "BEGIN; CREATE TABLE public.more_sums" + query + " WITH DATA; COMMIT");
    assertThat(group.value("SELECT sum(total) FROM (TABLE sums UNION ALL TABLE more_sums) t"))
        .isEqualTo("20");
    fails(one, "CREATE TABLE halfway AS SELECT 1 / (x - 2) FROM generate_series(1, 4) x", "22012");
    fails(one, "TABLE halfway", "42P01");
  }

  @Test
  void serializableReportsAKeyThatWasTakenSinceItsSnapshotAsAConflict() throws Exception {
    String check = "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM login; ";
    run(one, "CREATE TABLE login (name text PRIMARY KEY)");
    run(one, check);
    run(other, check + "INSERT INTO login VALUES ('ann'); COMMIT");
    fails(one, "INSERT INTO login VALUES ('ann')", "40001");
    run(one, "ROLLBACK");
    fails(one, check + "INSERT INTO login VALUES ('ann')", "23505");
  }

  @Test
  void anExportGetsThePositionsOfSequences() throws Exception {
    try (SqlSession session = group.cluster.client().openSession()) {
      assertThat(session.execute(SqlStatement.of(ExportRequest.SEQUENCES)).rowsOrNull().rows())
          .anySatisfy(row -> assertThat(row[1].toString()).contains("note_id_seq"));
    }
  }

  @Test
  void aBlockMeetsTheLocksOfOthers() throws Exception {
    run(one, "BEGIN; " + NEXT.formatted(8));
    fails(
        other, "DO $$ BEGIN PERFORM FROM counter WHERE id = 8 FOR UPDATE NOWAIT; END $$", "55P03");
    run(
        other,
        "DO $$ BEGIN FOR i IN 1..2 LOOP INSERT INTO note (counter) VALUES (NULL); END LOOP; END $$");
    run(one, "COMMIT");
    fails(one, "DO $$ BEGIN PERFORM pg_read_file('x'); END $$", "0A000");
    run(
        one,
        "BEGIN; SELECT make('before_block'); DO $$ BEGIN INSERT INTO before_block VALUES (7); END $$; COMMIT");
    assertThat(group.value("SELECT n FROM before_block")).isEqualTo("7");
  }

  @Test
  void aTableLockWaitsForWritersAndHoldsUpOnlyThem() throws Exception {
    run(one, "CREATE TABLE seat (id int PRIMARY KEY)");
    run(one, "BEGIN; INSERT INTO seat VALUES (1)");
    fails(other, "BEGIN; LOCK TABLE seat NOWAIT", "55P03");
    run(one, "COMMIT");
    run(other, "ROLLBACK; BEGIN; LOCK seat; SELECT * FROM seat");
    run(one, "SET lock_timeout = 50; " + NEXT.formatted(80));
    fails(one, "INSERT INTO seat VALUES (2)", "55P03");
    run(other, "INSERT INTO seat VALUES (3); COMMIT");
    assertThat(group.value("SELECT sum(id) FROM seat")).isEqualTo("4");
  }

  @Test
  void aTransactionThatOutgrowsACommandEndsNoOther() throws Exception {
    run(one, "CREATE TABLE page (id int PRIMARY KEY, body text); INSERT INTO page VALUES (0, '')");
    run(one, "BEGIN; UPDATE page SET body = 'edited'");
    run(other, "INSERT INTO page SELECT id, repeat('x', 50000) FROM generate_series(1, 100) id");
    run(other, "BEGIN; INSERT INTO page VALUES (101, repeat('y', 5000000))");
    fails(
        one,
        "SAVEPOINT s; SET LOCAL lock_timeout = 50; INSERT INTO page VALUES (101, '')",
        "55P03");
    run(one, "ROLLBACK TO s; COMMIT");
    run(other, "CREATE TABLE beside_page (); COMMIT");
    assertThat(group.value("SELECT sum(length(body)) FROM page")).isEqualTo("10000006");
  }

  @Test
  void aLargeStatementWaitsForTheWritersOfItsTableAndSparesSnapshots() throws Exception {
    run(one, "CREATE TABLE scan (id int PRIMARY KEY, body text); INSERT INTO scan VALUES (0, '')");
    try (Connection reader = group.front.connect();
        SqlSession export = group.cluster.client().openSession()) {
      SqlStatement count = SqlStatement.of("SELECT count(*) FROM scan");
      export.setIsolation(Isolation.REPEATABLE_READ);
      export.setReadOnly(true);
      export.setAutoCommit(false);
      export.execute(count);
      run(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT count(*) FROM scan");
      run(one, "BEGIN; UPDATE scan SET body = 'edited'");
      String large =
          "INSERT INTO scan SELECT id, repeat('x', 1000000) FROM generate_series(1, 26) id";
      run(other, "SET lock_timeout = 50");
      fails(other, large, "55P03");
      run(one, "COMMIT");
      run(other, large);
      assertThat(Front.value(reader, "SELECT count(*) FROM scan")).isEqualTo("1");
      assertThat(export.execute(count).rowsOrNull().rows().get(0)).containsExactly(1L);
    }
    assertThat(group.value("SELECT sum(length(body)) FROM scan")).isEqualTo("26000006");
    run(one, "DROP TABLE scan");
  }

  @Test
  void aDefinitionSparesAnUnrelatedHolderOfLocks() throws Exception {
    for (String form :
        List.of("CREATE TABLE unrelated ()", "BEGIN; DROP TABLE unrelated; COMMIT")) {
      run(one, "BEGIN; SELECT * FROM counter WHERE id = 9 FOR UPDATE; SAVEPOINT s");
      run(other, form);
      run(one, NEXT.formatted(9) + "; COMMIT");
    }
    assertThat(group.value("SELECT n FROM counter WHERE id = 9")).isEqualTo("2");
  }

  @Test
  void aValueLargerThanACommandIsCommitted() throws Exception {
    run(one, "CREATE TABLE photo (content bytea)");
    try (SqlSession session = group.cluster.client().openSession()) {
      session.setAutoCommit(false);
      session.setIsolation(Isolation.READ_COMMITTED);
      session.execute(
          SqlStatement.of(
              "INSERT INTO photo VALUES (convert_to(left(?, 2200000), 'UTF8'))",
              "x".repeat(4_500_000)));

      session.execute(SqlStatement.of("INSERT INTO photo VALUES ('y')"));
      session.commit();
    }
    assertThat(group.value("SELECT sum(length(content)) FROM photo")).isEqualTo("2200001");
  }

  @Test
  void aBatchNamesTheStatementThatFails() throws Exception {
    try (SqlSession session = group.cluster.client().openSession()) {
      List<SqlStatement> inserts =
          Stream.of(101, 102, 1, 103)
              .map(id -> SqlStatement.of("INSERT INTO counter VALUES (?, 0)", id))
              .toList();
      assertThatThrownBy(() -> session.executeBatch(inserts))
          .isInstanceOfSatisfying(
              BatchUpdateException.class,
              e -> assertThat(e.getUpdateCounts()).containsExactly(1, 1))
          .extracting("SQLState")
          .isEqualTo("23505");
    }
  }

  @Test
  void aSettingTakesEffectOrWarns() throws Exception {
    try (Statement statement = one.createStatement()) {
      statement.execute("SET deadlock_timeout = '10s'; SET parallel_setup_cost = 0");
      statement.execute("SET work_mem = '64MB'");
      assertThat((Throwable) statement.getWarnings()).hasMessageContaining("work_mem");
    }
    run(one, "SET idle_in_transaction_session_timeout = 100; BEGIN; " + NEXT.formatted(6));
    assertThat(Front.value(other, NEXT.formatted(6))).isEqualTo("1");
    assertThat(one.isValid(5)).isFalse();
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void fails(Connection connection, String sql, String state) {
    assertThatThrownBy(() -> run(connection, sql)).as(sql).extracting("SQLState").isEqualTo(state);
  }

  private static FutureTask<String> waiting(Connection connection, String sql) {
    FutureTask<String> task = new FutureTask<>(() -> Front.value(connection, sql));
    new Thread(task).start();
    assertThatThrownBy(() -> task.get(400, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    return task;
  }
}
