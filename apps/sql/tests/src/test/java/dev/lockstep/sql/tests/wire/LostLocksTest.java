package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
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

/** A transaction whose locks are gone commits nothing that depends on them. */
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

  @Test
  void aWriterDoesNotCommitBehindATableLock() throws Exception {
    run(one, "CREATE TABLE period (total int)");
    run(one, "CREATE TABLE entry (amount int); INSERT INTO period VALUES (NULL)");
    run(one, "BEGIN; INSERT INTO entry VALUES (50); SELECT total FROM period");
    run(
        other,
        "BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK entry IN SHARE MODE; UPDATE period SET total = (SELECT count(*) FROM entry); COMMIT");
    conflicts(one, "COMMIT");
  }

  @Test
  void aRowDoesNotGoToATableThatItsViewHasLeft() throws Exception {
    run(one, "CREATE TABLE old (id int); CREATE VIEW orders AS SELECT * FROM old");
    run(one, "BEGIN; INSERT INTO orders VALUES (2)");
    run(
        other,
        "CREATE TABLE new (id int); CREATE OR REPLACE VIEW orders AS SELECT * FROM new; INSERT INTO new SELECT * FROM old");
    conflicts(one, "COMMIT");
  }

  @Test
  void anInsertedKeyAdmitsOne() throws Exception {
    String sale =
        "INSERT INTO mutex VALUES (1); INSERT INTO seat SELECT 1 WHERE NOT EXISTS (SELECT FROM seat);";
    run(one, "CREATE TABLE mutex (id int PRIMARY KEY); CREATE TABLE seat (n int)");
    for (String rest : List.of("", "CREATE TABLE receipt ();")) {
      run(one, "DELETE FROM seat");
      run(one, "BEGIN; " + sale);
      run(other, "BEGIN; COMMENT ON TABLE seat IS 'x'; " + sale + "DELETE FROM mutex; COMMIT");
      conflicts(one, "DELETE FROM mutex;" + rest + "COMMIT");
      assertThat(group.value("SELECT count(*) FROM seat")).isEqualTo("1");
    }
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
    run(other, sale + "; COMMIT");
    conflicts(one, "COMMIT");
    assertThat(group.value("SELECT count(*) FROM ticket")).isEqualTo("1");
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
  void aTransactionIsRepeatedOnlyWithTheSameResultsAndRows() throws Exception {
    run(
        one,
        "CREATE TABLE source (n int); CREATE TABLE copy (n int); INSERT INTO source VALUES (1)");
    for (String use : List.of("SELECT n FROM source", "INSERT INTO copy SELECT n FROM source")) {
      run(one, "BEGIN; SELECT pg_advisory_xact_lock(8); INSERT INTO copy VALUES (0); " + use);
      run(other, "COMMENT ON TABLE copy IS 'x'; UPDATE source SET n = n + 1");
      conflicts(one, "COMMIT");
    }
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
