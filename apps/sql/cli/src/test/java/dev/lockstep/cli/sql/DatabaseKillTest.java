package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.sql.bench.ConsistencyOptions;
import dev.lockstep.sql.bench.ListAppend;
import dev.lockstep.sql.history.History;
import dev.lockstep.sql.history.SnapshotChecker;
import dev.lockstep.sql.history.SnapshotChecker.Freshness;
import dev.lockstep.sql.history.SnapshotChecker.Verdict;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.testsupport.Await;
import dev.lockstep.testsupport.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Harm to the databases under the replicas, which are processes, while transactions run. The
 * replicas start them again, and what was acknowledged is there, once.
 */
@Tag("slow")
@Timeout(600)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class DatabaseKillTest {
  private static final int ROUNDS = 4;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private SqlProcesses shop;

  private void start() throws IOException {
    shop = new SqlProcesses(folder);
  }

  @AfterEach
  void end() {
    if (shop != null) {
      shop.close();
    }
  }

  private ProcessHandle awaitDatabase(int id) throws IOException {
    Path database = shop.replica(id).resolve("database");
    Await.until(
        "the database of replica " + id, () -> PostgresServer.process(database).isPresent());
    return PostgresServer.process(database).orElseThrow();
  }

  @Test
  void downStopsTheDatabaseOfAKilledReplica() throws IOException {
    start();
    shop.start(0);
    awaitDatabase(0);
    shop.kill(0);
    assertThat(Commands.run("sql", "down", folder.resolve("shop").toString()).code()).isZero();
    assertThat(PostgresServer.process(shop.replica(0).resolve("database"))).isEmpty();
  }

  private void killDatabases(List<Integer> replicas) throws IOException {
    for (int id : replicas) {
      awaitDatabase(id).destroyForcibly();
    }
  }

  private static void assertNothingLostOrDoubled(History history) {
    Verdict verdict = SnapshotChecker.check(history, Freshness.REAL_TIME);
    System.out.printf(
        "[measured] committed %d, failed %d, unknown %d%n",
        verdict.committed(), verdict.failed(), verdict.unknown());
    assertThat(verdict.anomalies()).isEmpty();
    assertThat(verdict.committed()).isGreaterThan(50);
  }

  @ParameterizedTest(name = "all: {0}")
  @ValueSource(booleans = {false, true})
  void killedDatabasesAreStartedAgain(boolean all) throws Exception {
    start();
    shop.startAll();
    shop.awaitHealth(() -> false);
    History history =
        shop.during(
            () ->
                ListAppend.run(shop.database(), new ConsistencyOptions(4, Sizes.of(400, 1_000), 1)),
            round -> {
              // A replica whose database dies again and again waits longer before each new one.
              if (round < ROUNDS) {
                killDatabases(all ? List.of(0, 1, 2, 3) : List.of(round % 4));
              }
            });
    assertNothingLostOrDoubled(history);
    shop.assertDatabasesAreEqual();
  }

  /** Its files cannot grow any more; those of the replica are much smaller. */
  @Test
  void aFullDiskUnderOneDatabaseIsOutlived() throws Exception {
    start();
    shop.startAll();
    shop.awaitHealth(() -> false);
    ProcessHandle database = awaitDatabase(3);
    limitFiles(database, Integer.toString(16 << 20));
    History history =
        shop.during(
            () -> ListAppend.run(shop.database(), new ConsistencyOptions(4, 500, 1)),
            this::fillDisk);
    assertNothingLostOrDoubled(history);
    shop.awaitInLog(3, "the replica ended");
    limitFiles(database, "unlimited");
    shop.assertDatabasesAreEqual();
    assertThat(Commands.run("status", folder.resolve("shop").toString()).out())
        .contains("4 of 4")
        .doesNotContain("gives other", "differ from");
  }

  /** Of the process and of those that it has begun, as far as they still run. */
  private static void limitFiles(ProcessHandle process, String bytes) throws Exception {
    String self = System.getProperty("user.name");
    for (ProcessHandle each : Stream.concat(Stream.of(process), process.descendants()).toList()) {
      // Root runs PostgreSQL as another user.
      String owner = each.info().user().orElse(self);
      List<String> command = new ArrayList<>();
      if (!owner.equals(self)) {
        command.addAll(List.of("runuser", "-u", owner, "--"));
      }
      command.addAll(List.of("prlimit", "--pid=" + each.pid(), "--fsize=" + bytes + ":unlimited"));
      int exit = new ProcessBuilder(command).start().waitFor();
      assertThat(exit == 0 || !each.isAlive()).as("%s", command).isTrue();
    }
  }

  private void fillDisk(int round) throws SQLException {
    if (round > 0) {
      return;
    }
    try (Connection connection = shop.database().connect();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(true);
      statement.execute("CREATE TABLE big (id INT PRIMARY KEY, s VARCHAR)");
      // In parts, because each statement has the workload's timeout.
      for (int first = 0; first < 40_000; first += 4_000) {
        statement.execute(
            "INSERT INTO big SELECT x, REPEAT(CAST(x AS VARCHAR), 200)"
                + " FROM GENERATE_SERIES(%d, %d) n (x)".formatted(first + 1, first + 4_000));
      }
    }
  }
}
