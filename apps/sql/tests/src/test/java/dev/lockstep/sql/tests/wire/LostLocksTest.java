package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A transaction keeps its locks beside definitions, and commits nothing once they are gone. */
@Timeout(60)
@Tag("integration")
@NullMarked
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class LostLocksTest {
  @TempDir static Path folder;
  private static Front group;
  private Connection one;
  private Connection other;

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 4);
  }

  @AfterAll
  static void stop() throws SQLException {
    if (group != null) {
      try (Front closed = group) {
        assertThat(closed.cluster.endings()).isEmpty();
        assertThat(LocalSqlCluster.compareAll(closed.cluster.client()).isEqual()).isTrue();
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

  @Test
  void aSessionThatTheServersEndLosesNoUpdate() throws Exception {
    run(one, "CREATE TABLE account (id int PRIMARY KEY, n int); INSERT INTO account VALUES (1, 0)");
    for (String rest : List.of("COMMIT", "SELECT 1; COMMIT")) {
      run(one, "BEGIN; UPDATE account SET n = n + 10");
      for (String address : group.databases.values()) {
        try (Connection direct = DriverManager.getConnection(address)) {
          run(
              direct,
              "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE relation = 'public.account'::regclass AND mode = 'RowExclusiveLock'");
        }
      }
      run(other, "UPDATE account SET n = n + 1");
      conflicts(one, rest);
    }
    assertThat(group.value("SELECT n FROM account")).isEqualTo("2");
  }

  /** Starts statements that must wait for {@link #one}; the result is their end. */
  private FutureTask<Void> waiting(String sql) throws Exception {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          run(other, sql);
          return null;
        });
    Thread.ofPlatform().start(task);
    Await.until("a wait for a lock", () -> task.isDone() || isLockAwaited());
    if (task.isDone()) {
      task.get();
    }
    assertThat(task).as(sql).isNotDone();
    return task;
  }

  private static boolean isLockAwaited() {
    return group.databases.values().stream()
        .anyMatch(address -> {
          try (Connection direct = DriverManager.getConnection(address)) {
            return !Front.value(direct, "SELECT count(*) FROM pg_locks WHERE NOT granted")
                .equals("0");
          } catch (SQLException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private void waitsForCommit(String sql) throws Exception {
    FutureTask<Void> task = waiting(sql);
    run(one, "COMMIT");
    task.get();
  }

  /** The front asks the engine for the types of a statement that is new to it. */
  @Test
  void aTransactionPreparesAStatementWhileADefinitionWaitsForIt() throws Exception {
    run(one, "CREATE TABLE described (n int)");
    run(one, "BEGIN; INSERT INTO described VALUES (1)");
    FutureTask<Void> definition = waiting("ALTER TABLE described ADD m int");

    try (PreparedStatement query = one.prepareStatement("SELECT n FROM described WHERE n = ?")) {
      assertThat(query.getParameterMetaData().getParameterTypeName(1)).isEqualTo("int4");
    }

    run(one, "COMMIT");
    definition.get();
  }

  @Test
  void aQueryWithAutoCommitWaitsForADefinition() throws Exception {
    run(one, "CREATE TABLE awaited (n int)");
    run(one, "BEGIN; ALTER TABLE awaited ADD m int");
    waitsForCommit("SELECT m FROM awaited");
  }

  @Test
  void aTableLockWaitsForAWriterAndShowsItsRows() throws Exception {
    run(one, "CREATE TABLE period (total int)");
    run(one, "CREATE TABLE entry (amount int); INSERT INTO period VALUES (NULL)");
    run(one, "BEGIN; INSERT INTO entry VALUES (50); SELECT total FROM period");
    waitsForCommit(
        "BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK entry IN SHARE MODE; UPDATE period SET total = (SELECT count(*) FROM entry); COMMIT");
    assertThat(group.value("SELECT total FROM period")).isEqualTo("1");
  }

  @Test
  void aViewLeavesItsTableOnlyAfterItsWriters() throws Exception {
    run(one, "CREATE TABLE old (id int); CREATE VIEW orders AS SELECT * FROM old");
    run(one, "BEGIN; INSERT INTO orders VALUES (2)");
    waitsForCommit(
        "CREATE TABLE new (id int); CREATE OR REPLACE VIEW orders AS SELECT * FROM new; INSERT INTO new SELECT * FROM old");
    assertThat(group.value("SELECT id FROM orders")).isEqualTo("2");
  }

  @Test
  void anInsertedKeyAdmitsOne() throws Exception {
    String sale =
        "INSERT INTO mutex VALUES (1); INSERT INTO seat SELECT 1 WHERE NOT EXISTS (SELECT FROM seat); DELETE FROM mutex;";
    run(one, "CREATE TABLE mutex (id int PRIMARY KEY); CREATE TABLE seat (n int)");
    run(one, "BEGIN; " + sale.replace("DELETE FROM mutex;", ""));
    FutureTask<Void> second = waiting("BEGIN; COMMENT ON TABLE seat IS 'x'; " + sale + "COMMIT");
    run(one, "DELETE FROM mutex; COMMIT");
    second.get();
    assertThat(group.value("SELECT count(*) FROM seat")).isEqualTo("1");
  }

  @Test
  void aRowThatATriggerHasSkippedAdmitsOne() throws Exception {
    String sale =
        "BEGIN; UPDATE hall SET n = n; INSERT INTO ticket SELECT 1 WHERE NOT EXISTS (SELECT FROM ticket)";
    run(
        one,
        """
        CREATE TABLE hall (n int PRIMARY KEY); INSERT INTO hall VALUES (1);
        CREATE TABLE ticket (n int); CREATE TABLE poster (n int);
        CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
        CREATE TRIGGER skip BEFORE UPDATE ON hall FOR EACH ROW EXECUTE FUNCTION skip()\
        """);
    run(one, sale);
    run(other, "CREATE INDEX ON poster (n)");
    waitsForCommit(sale + "; COMMIT");
    assertThat(group.value("SELECT count(*) FROM ticket")).isEqualTo("1");
  }

  @Test
  void aWriterWaitsForAMigrationAndFindsItsColumn() throws Exception {
    run(
        one,
        "CREATE TABLE price (id serial PRIMARY KEY, euros int); INSERT INTO price (euros) VALUES (1)");
    run(
        one,
        "BEGIN; ALTER TABLE price ADD cents int DEFAULT 7; UPDATE price SET cents = 100 * euros");

    waitsForCommit("INSERT INTO price (euros) VALUES (2)");
    assertThat(group.value("SELECT sum(cents) FROM price")).isEqualTo("107");
  }

  @Test
  void aDefinitionWithALockTimeoutSparesAWriter() throws Exception {
    run(one, "CREATE TABLE busy (n int)");
    run(one, "BEGIN; INSERT INTO busy VALUES (1)");
    run(other, "SET lock_timeout = 50");
    assertThatThrownBy(() -> run(other, "ALTER TABLE busy ADD m int"))
        .extracting("SQLState")
        .isEqualTo("55P03");
    run(one, "COMMIT");
  }

  /** Only the master has the locks of a statement that waits, and its place in the queue. */
  @Test
  void whoMeetsOnlyAWaitingDefinitionGoesFirst() throws Exception {
    run(one, "CREATE TABLE queued (n int); CREATE TABLE beside (n int)");
    run(one, "BEGIN; INSERT INTO queued VALUES (1)");
    FutureTask<Void> definition = waiting("ALTER TABLE queued ADD m int");
    try (Connection third = group.front.connect()) {
      run(third, "SET lock_timeout = 50; INSERT INTO queued VALUES (2)");
    }
    run(one, "ALTER TABLE beside ADD m int; COMMIT");
    definition.get();
    assertThat(group.value("SELECT sum(n) + count(m) FROM queued")).isEqualTo("3");
  }

  /** PostgreSQL itself takes no lock on the tables for these. */
  @Test
  void namesInAnEffectKeepTheirMeaning() throws Exception {
    run(
        one,
        "CREATE SCHEMA a; CREATE TYPE mood AS ENUM ('up', 'down'); CREATE TABLE a.diary (m mood)");
    run(one, "BEGIN; INSERT INTO a.diary VALUES ('up')");
    waitsForCommit(
        "ALTER TYPE mood RENAME VALUE 'up' TO 'high'; ALTER TYPE mood RENAME VALUE 'down' TO 'up'");
    run(one, "BEGIN; INSERT INTO a.diary VALUES ('high')");
    waitsForCommit("ALTER SCHEMA a RENAME TO b; CREATE SCHEMA a; CREATE TABLE a.diary (m mood)");
    assertThat(group.value("SELECT string_agg(m::text, ' ') FROM b.diary")).isEqualTo("high high");
  }

  @Test
  void aCopyOfATableWaitsForItsWriters() throws Exception {
    run(one, "CREATE TABLE original (id int PRIMARY KEY)");
    run(one, "BEGIN; INSERT INTO original VALUES (1)");
    waitsForCommit(
        "CREATE TABLE duplicate AS SELECT id FROM original; UPDATE duplicate SET id = id + 1");
    assertThat(group.value("SELECT id FROM duplicate")).isEqualTo("2");
  }

  @Test
  void aSnapshotOutlastsDefinitionsButShowsNoRewrittenTableAsEmpty() throws Exception {
    run(
        one,
        "CREATE TABLE kept (n int); CREATE TABLE rewritten (n int); INSERT INTO rewritten VALUES (1)");
    run(one, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM kept");
    run(other, "INSERT INTO kept VALUES (1); ALTER TABLE rewritten ALTER n TYPE bigint");
    assertThat(Front.value(one, "SELECT count(*) FROM kept")).isEqualTo("0");
    conflicts(one, "SELECT count(*) FROM rewritten");
  }

  /** As Flyway does, whose history waits for the migration on its other connection. */
  @Test
  void twoConnectionsOfOneMigrationBothCommit() throws Exception {
    run(one, "CREATE TABLE history (at timestamp DEFAULT now()); CREATE TABLE data (id serial)");
    run(one, "BEGIN; SELECT pg_advisory_xact_lock(7); SELECT count(*) FROM history");
    run(other, "BEGIN; INSERT INTO data DEFAULT VALUES; SAVEPOINT s; ALTER TABLE data ADD n int");
    run(one, "INSERT INTO history DEFAULT VALUES");
    run(other, "ROLLBACK TO s; ALTER TABLE data ADD m int DEFAULT 5; COMMIT");
    run(one, "COMMIT");
    assertThat(group.value("SELECT count(*) || ' ' || sum(id + m) FROM history, data"))
        .isEqualTo("1 6");
  }

  @Test
  void aMemberThatLiesOnlyAfterTheFirstWriteIsOutvoted() throws Exception {
    run(one, "CREATE TABLE vote (n int)");
    Set<Integer> members = ConcurrentHashMap.newKeySet();
    for (int replica : group.databases.keySet()) {
      group.cluster.lie(
          replica,
          answer -> {
            if (answer.result() instanceof StepResult.Wrote) {
              members.add(replica);
            }
            return answer;
          });
    }
    run(one, "BEGIN; INSERT INTO vote VALUES (1)");
    int liar = members.iterator().next();
    group.cluster.lie(
        liar,
        answer ->
            answer.result() instanceof StepResult.Done done && done.result().isQuery()
                ? new SessionMessage.Answer(
                    answer.transaction(),
                    answer.attempt(),
                    answer.index(),
                    answer.version(),
                    new StepResult.Failed("22012", "a lie"))
                : answer);
    try {
      conflicts(one, "SELECT n FROM vote");
      run(one, "BEGIN; INSERT INTO vote VALUES (2)");
      assertThat(Front.value(one, "SELECT sum(n) FROM vote")).isEqualTo("2");
      run(one, "COMMIT");
    } finally {
      group.cluster.lie(liar, answer -> answer);
    }
  }

  @Test
  void aMasterThatHidesADeadlockIsReplaced() throws Exception {
    run(one, "CREATE TABLE fork (id int PRIMARY KEY)");
    run(one, "BEGIN; INSERT INTO fork VALUES (1)");
    run(other, "BEGIN; INSERT INTO fork VALUES (2)");
    FutureTask<Void> first = waiting("INSERT INTO fork VALUES (1)");
    Thread.sleep(500); // until the engine has looked for a deadlock at that one
    StepResult done = new StepResult.Done(SqlResult.ofCount(1), Ordering.NONE);
    // Only the master meets the deadlock.
    UnaryOperator<SessionMessage.Answer> hiding =
        answer ->
            answer.result() instanceof StepResult.Failed failed
                    && failed.failure().sqlState().equals("40P01")
                ? new SessionMessage.Answer(
                    answer.transaction(), answer.attempt(), answer.index(), answer.version(), done)
                : answer;
    group.databases.keySet().forEach(replica -> group.cluster.lie(replica, hiding));
    try {
      conflicts(one, "SET LOCAL statement_timeout = '30s'; INSERT INTO fork VALUES (2)");
      Await.until("the end of the other wait", first::isDone);
    } finally {
      group.databases.keySet().forEach(replica -> group.cluster.lie(replica, answer -> answer));
    }
  }

  @Test
  void aDefinitionWaitsForBusyWriters() throws Exception {
    run(one, "CREATE TABLE tally (id int PRIMARY KEY, n int); INSERT INTO tally VALUES (1, 0)");
    AtomicBoolean isOver = new AtomicBoolean();
    List<FutureTask<Integer>> writers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      writers.add(new FutureTask<>(() -> countUntil(isOver)));
      new Thread(writers.get(i)).start();
    }
    try {
      for (int i = 0; i < 2; i++) {
        run(one, "UPDATE tally SET n = n");
        run(one, "ALTER TABLE tally ADD a" + i + " int");
        run(one, "UPDATE tally SET n = n");
        run(one, "BEGIN; ALTER TABLE tally ADD b" + i + " int; COMMIT");
      }
    } finally {
      isOver.set(true);
    }
    int commits = 0;
    for (FutureTask<Integer> writer : writers) {
      commits += writer.get();
    }
    assertThat(group.value("SELECT n FROM tally")).isEqualTo("" + commits);
  }

  private static int countUntil(AtomicBoolean isOver) throws Exception {
    try (Connection connection = group.front.connect()) {
      int commits = 0;
      for (; !isOver.get(); commits++) {
        run(connection, "BEGIN; UPDATE tally SET n = n + 1");
        Thread.sleep(50);
        run(connection, "COMMIT");
      }
      return commits;
    }
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void conflicts(Connection connection, String sql) throws SQLException {
    assertThatThrownBy(() -> run(connection, sql))
        .as(sql)
        .extracting("SQLState")
        .isEqualTo("40001");
    run(connection, "ROLLBACK");
  }
}
