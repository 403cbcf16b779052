package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.sql.bench.Database;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.DatabaseFile;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.tpcc.Kind;
import dev.lockstep.sql.tpcc.Loader;
import dev.lockstep.sql.tpcc.Options;
import dev.lockstep.sql.tpcc.Result;
import dev.lockstep.sql.tpcc.Run;
import dev.lockstep.sql.tpcc.Scale;
import dev.lockstep.testsupport.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A group of databases is changed while its drivers work. */
@Tag("slow")
@Timeout(1800)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlGroupChangeTest {
  @TempDir Path folder;
  private SqlProcesses processes;
  private String shop;

  private static String run(String... arguments) {
    Commands.Output output = Commands.run(arguments);
    assertThat(output.code()).as(output.out() + output.err()).isZero();
    return output.out();
  }

  private void start() throws IOException {
    shop = folder.resolve("shop").toString();
    processes = new SqlProcesses(folder);
    processes.startAll();
    processes.awaitHealth(() -> false);
  }

  @AfterEach
  void end() {
    if (processes != null) {
      processes.close();
    }
  }

  private String shell(String sql) {
    return run("sql", "shell", shop, "-e", sql);
  }

  private void view(String... arguments) {
    run(
        Stream.concat(Stream.of("view", shop, "--timeout=600"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  void theMasterIsReplacedUnderTpcc() throws Exception {
    start();
    Database database = Database.of("jdbc:lockstep:" + shop + "?timeoutMillis=120000");
    Scale scale = Scale.part(2, 1);
    Loader.load(database, scale, any -> {});
    // It keeps the client open, so that all rounds use the driver that knew the founders.
    try (Connection before = database.connect()) {
      FutureTask<Object> replacement = new FutureTask<>(() -> view("replace", "0"), "");
      new Thread(replacement).start();
      for (int roundsAfter = 0; roundsAfter < 2; roundsAfter += replacement.isDone() ? 1 : 0) {
        Result result =
            Run.run(
                database,
                new Options(scale, 4, false, 0, Sizes.of(5, 15), 1, List.of()),
                "replicated",
                any -> {});
        assertThat(result.failure()).isNull();
        assertThat(result.violatedConditions()).isEmpty();
        assertThat(result.kinds().get(Kind.NEW_ORDER).committed()).isPositive();
      }
      replacement.get();
      assertThat(before.isValid(30)).isTrue();
    }
    assertThat(processes.process(0).waitFor()).isZero();
    assertThat(Commands.run("sql", "replica", processes.replica(0).toString()).code()).isEqualTo(4);
    assertThat(run("sql", "verify", shop)).contains("Replicas [1, 2, 3, 4] agree");
  }

  /** The statement is recorded, so members must sign for it. */
  private static void addRow(SqlSession session) throws SQLException {
    session.execute(SqlStatement.of("insert into t select count(*) + 1 from t"));
  }

  @Test
  void aDatabaseOutlivesItsFoundersAndIsRestored() throws Exception {
    start();
    try (SqlClient client = SqlClient.open(Path.of(shop));
        SqlSession session = client.openSession()) {
      session.execute(SqlStatement.of("create table t (id int primary key)"));
      view("add");
      addRow(session);
      view("remove", "0");
      addRow(session);
      view("replace", "1", "2", "3");
      addRow(session);
      assertThat(client.verify(false).agreeing()).containsExactly(4, 5, 6, 7);
    }
    String backup = folder.resolve("backup").toString();
    run("backup", processes.replica(4).toString(), backup);
    shell("delete from t");
    run("sql", "down", shop);
    for (int id = 4; id < 8; id++) {
      Files.move(processes.replica(id).resolve("data"), folder.resolve("before-" + id));
    }
    run("restore", backup, shop, "--forget-later-decisions", "--replace=7");
    run("sql", "up", shop);
    assertThat(shell("insert into t select count(*) + 1 from t; select 1000 + sum(id) from t"))
        .contains("1010");
    assertThat(run("sql", "verify", shop)).contains("Replicas [4, 5, 6, 8] agree");
  }

  @Test
  void aRevokedClientCannotGoOnReading() throws Exception {
    start();
    shell("create table t (id int primary key)");
    Path stolen = ClusterDirectory.open(Path.of(shop)).issueClient("stolen").path();
    try (SqlClient client = SqlClient.open(stolen);
        SqlSession session = client.openSession()) {
      session.setAutoCommit(false);
      session.setReadOnly(true);
      session.execute(SqlStatement.of("select * from t"));
      view("revoke", "stolen");
      session.setTimeoutMillis(5_000);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  session.execute(SqlStatement.of("select * from t"));
                  Thread.sleep(200);
                }
              })
          .isInstanceOf(SQLException.class);
    }
    shell("insert into t values (1)");
  }

  @Test
  void driversFollowAReplicaToAnotherPort() throws Exception {
    start();
    try (SqlClient client = SqlClient.open(Path.of(shop));
        SqlSession session = client.openSession()) {
      session.execute(SqlStatement.of("create table t (id int primary key)"));
      processes.kill(3);
      view(
          "set-address",
          "3",
          "--base-port="
              + (ClusterDirectory.open(Path.of(shop)).cluster().member(3).peerPort() + 10));
      processes.start(3);
      processes.awaitHealth(() -> false);
      addRow(session);
      assertThat(client.verify(false).agreeing()).containsExactly(0, 1, 2, 3);
    }
  }

  /** At most one of the founders that have signed for the logged statement remains. */
  @Test
  void aRestoreReplacesFoundersWhoseSignaturesAreInTheLog() throws Exception {
    start();
    shell("create table t (id int primary key); insert into t select count(*) + 1001 from t");
    run("sql", "verify", shop);
    String backup = folder.resolve("backup").toString();
    run("backup", processes.replica(0).toString(), backup);
    for (int id = 0; id < 4; id++) {
      processes.kill(id);
      Files.move(processes.replica(id).resolve("data"), folder.resolve("before-" + id));
    }
    // As a pool would, this keeps the client from before the restore in use.
    Connection stale = processes.database().connect();
    run("restore", backup, shop, "--forget-later-decisions", "--replace=0,1,2");
    run("sql", "up", shop);
    stale.close();
    assertThat(shell("insert into t select count(*) from t; select sum(id) from t"))
        .contains("1002");
    assertThat(run("sql", "verify", shop)).contains("Replicas [3, 4, 5, 6] agree");
  }

  @Test
  void aNewReplicaUsesTheServerThatItsOwnerNames() throws Exception {
    start();
    shell("create table t (id int primary key); insert into t values (7)");
    try (PostgresServer own = PostgresServer.start(folder.resolve("own"), 0, "C.UTF-8")) {
      view("add", "--host=127.0.0.1");
      new DatabaseFile(own.address().replace("user=postgres", "user=lockstep"))
          .write(processes.replica(4));
      processes.start(4);
      view("promote", "4");
      assertThat(run("sql", "verify", shop)).contains("Replicas [0, 1, 2, 3, 4] agree");
      try (Connection direct = DriverManager.getConnection(own.address());
          ResultSet rows = direct.createStatement().executeQuery("select id from t")) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.getInt(1)).isEqualTo(7);
      }
      processes.kill(4);
    }
  }
}
