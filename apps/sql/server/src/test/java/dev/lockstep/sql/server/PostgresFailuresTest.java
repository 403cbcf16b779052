package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.Engine.FailureKind;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.server.engine.RestartedServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tells the failures of one PostgreSQL server from those that a statement has on all of them. */
@Timeout(120)
@Tag("integration")
class PostgresFailuresTest {
  @TempDir static Path folder;

  private static PostgresServer server;
  private static LoneReplica replica;

  @BeforeAll
  static void start() throws Exception {
    server = LoneReplica.startPostgres(folder.resolve("shared"));
    replica = LoneReplica.on(server);
  }

  @AfterAll
  static void stop() {
    if (replica != null) {
      replica.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"53100", "53200", "53400", "55P03", "57014", "58030", "08006", "XX001"})
  void aFunctionMayRaiseAnyState(String state) {
    String sql = "do $$ begin raise 'over quota' using errcode = '" + state + "'; end $$";
    SQLException failure = catchThrowableOfType(SQLException.class, () -> replica.read(sql));

    assertThat(failure.getSQLState()).isEqualTo(state);
    assertThat(replica.engine.kindOf(failure)).isEqualTo(FailureKind.STATEMENT);
  }

  @Test
  void aFunctionMayStillRaiseAConflict() {
    String sql = "do $$ begin raise serialization_failure; end $$";
    SQLException failure = catchThrowableOfType(SQLException.class, () -> replica.read(sql));

    assertThat(replica.engine.kindOf(failure)).isEqualTo(FailureKind.CONFLICT);
  }

  /** A driver would run a statement that the replica has cancelled again and again. */
  @Test
  void aRaisedCancellationReachesTheClient() throws Exception {
    replica.run(
        "create function give_up() returns int language plpgsql as"
            + " $$ begin raise query_canceled; end $$");

    assertThat(((SqlReply.Failed) replica.run("select give_up()")).failure().sqlState())
        .isEqualTo("57014");
  }

  /** The other replicas may have larger tables, or fewer other sessions. */
  @Test
  void aFullLockTableGivesNoVerdict() throws Exception {
    PostgresServer ownServer = LoneReplica.startPostgres(folder.resolve("full"));
    try (LoneReplica own = LoneReplica.on(ownServer);
        Connection admin = DriverManager.getConnection(ownServer.address());
        Statement statement = admin.createStatement()) {
      statement.execute(
          "do $$ declare n int := 0; begin loop n := n + 1; perform pg_advisory_lock(n); end loop;"
              + " exception when out_of_memory then"
              + " perform pg_advisory_unlock(i) from generate_series(1, 100) i; end $$");
      assertThat(own.define(withIndexes(200))).isInstanceOf(SqlReply.Broken.class);
      assertThat(own.stops).singleElement().asString().contains("max_locks_per_transaction");
    }
  }

  private static String withIndexes(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "c" + i + " int unique")
        .collect(Collectors.joining(", ", "create table wide (", ")"));
  }

  /** Otherwise it might fit into the committee's lock tables, and at its commit into none. */
  @Test
  void aDefinitionLeavesRoomInTheLockTable() throws Exception {
    try (LoneReplica own =
        LoneReplica.on(
            RestartedServer.with(
                LoneReplica.startPostgres(folder.resolve("small")),
                "max_connections = 20",
                "max_locks_per_transaction = 10"))) {
      assertThat(own.run(withIndexes(160)))
          .isInstanceOfSatisfying(
              SqlReply.Failed.class,
              failed -> assertThat(failed.failure().message()).contains("150 objects"));
      assertThat(own.run(withIndexes(60))).isInstanceOf(SqlReply.Result.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter database %s set max_stack_depth = 100",
        "alter schema public owner to pg_monitor"
      })
  void aServerThatIsSetUpDifferentlyGivesNoVerdict(String difference) throws Exception {
    PostgresServer ownServer = PostgresServer.scratch();
    try (LoneReplica own = LoneReplica.on(ownServer);
        Connection admin = DriverManager.getConnection(ownServer.address());
        Statement statement = admin.createStatement()) {
      statement.execute(difference.formatted(admin.getCatalog()));
      assertThat(
              own.define("create table public.t (n int check (n" + " + n".repeat(800) + " > 0))"))
          .isInstanceOf(SqlReply.Broken.class);
    }
  }

  /** The second is cancelled while it is probed for times such as 'now'. */
  @ParameterizedTest
  @ValueSource(strings = {"create index on t (id)", "alter table t add day date default 'today'"})
  void aCancelledDefinitionHasNoResult(String sql) throws Exception {
    PostgresServer ownServer = LoneReplica.startPostgres(folder.resolve("own" + sql.length()));
    try (LoneReplica own = LoneReplica.on(ownServer);
        Connection admin = DriverManager.getConnection(ownServer.address());
        Statement statement = admin.createStatement()) {
      own.run("create table t (id int primary key)");
      admin.setAutoCommit(false);
      statement.execute("lock table t in row exclusive mode");
      FutureTask<SqlReply> definition = new FutureTask<>(() -> own.define(sql));
      new Thread(definition).start();
      String cancel = "select pg_cancel_backend(pid) from pg_locks where not granted";
      while (!definition.isDone() && !statement.executeQuery(cancel).next()) {
        Thread.sleep(20);
      }
      admin.rollback();

      assertThat(definition.get()).isInstanceOf(SqlReply.Broken.class);
      assertThat(own.stops)
          .singleElement()
          .asString()
          .contains("a definition or a large change failed");
    }
  }
}
