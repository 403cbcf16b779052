package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.cli.fixtures.ServingCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** {@code sql serve} on replica processes. */
@Tag("slow")
@Timeout(900)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlServeTest {
  @TempDir Path folder;

  private static void run(String... arguments) {
    Commands.Output output = Commands.run(arguments);
    assertThat(output.code()).as(output.out() + output.err()).isZero();
  }

  @Test
  void oneConnectionLastsThroughALeaderChangeARestartOfEachReplicaAndAReplacement()
      throws Exception {
    Path shop = folder.resolve("shop");
    try (SqlProcesses processes = new SqlProcesses(folder)) {
      processes.startAll();
      processes.awaitHealth(() -> false);
      try (ServingCommand front =
          ServingCommand.onThread(
              folder, List.of("sql", "serve", shop.toString(), "--listen", "0"))) {
        String port = front.await("-p (\\d+)\n");
        OutsideProgram.run(
            folder,
            Map.of("PGPASSFILE", front.await("PGPASSFILE=(\\S+)")),
            "psql",
            "-X",
            "-w",
            "-h",
            "127.0.0.1",
            "-p",
            port,
            "-c",
            "CREATE TABLE t (n serial PRIMARY KEY)");
        String password = Files.readString(shop.resolve("client/sql.password")).strip();
        try (Connection connection =
            DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/shop", "any", password)) {
          FutureTask<Void> changes =
              new FutureTask<>(() -> {
                run("leader", shop.toString(), "move", "2");
                for (int id = 0; id < 4; id++) {
                  processes.kill(id);
                  processes.start(id);
                  processes.awaitHealth(() -> false);
                }
                run("view", shop.toString(), "--timeout=600", "replace", "0");
                return null;
              });
          new Thread(changes).start();
          int inserted = 0;
          for (int after = 0; after < 5; after += changes.isDone() ? 1 : 0) {
            inserted += insert(connection);
            Thread.sleep(200);
          }
          changes.get();
          ResultSet count = connection.createStatement().executeQuery("SELECT count(*) FROM t");
          count.next();
          assertThat(count.getInt(1)).isEqualTo(inserted).isGreaterThan(5);
        }
      }
    }
  }

  @Test
  void eachUserNeedsThePasswordOfItsClientAndActsAsThat() throws Exception {
    Path shop = folder.resolve("shop");
    try (SqlProcesses processes = new SqlProcesses(folder)) {
      run("client-cert", shop.toString(), "ann", "--role=writer");
      run("client-cert", shop.toString(), "bob", "--role=writer");
      processes.startAll();
      processes.awaitHealth(() -> false);
      run("client-revoke", shop.toString(), "bob");
      List<String> arguments =
          List.of(
              "sql",
              "serve",
              shop.toString(),
              "--listen=0",
              "--client=" + shop.resolve("client-ann"),
              "--client=" + shop.resolve("client-bob"));
      try (ServingCommand front = ServingCommand.onThread(folder, arguments)) {
        String url = "jdbc:postgresql://127.0.0.1:" + front.await("-p (\\d+) ") + "/shop";
        String own = Files.readString(shop.resolve("client/sql.password")).strip();
        String ann = Files.readString(shop.resolve("client-ann/sql.password")).strip();
        String bob = Files.readString(shop.resolve("client-bob/sql.password")).strip();
        execute(url, "any", own, "CREATE TABLE t (n int PRIMARY KEY)");
        execute(url, "ann", ann, "INSERT INTO t VALUES (1)");
        Map.of("ann", own, "bob", ann, "any", ann)
            .forEach((user, password) ->
                assertThatThrownBy(() -> execute(url, user, password, "SELECT 1"))
                    .hasMessageContaining("password authentication failed"));
        assertThatThrownBy(() -> execute(url + "?loginTimeout=5", "bob", bob, "SELECT 1"))
            .as("a revoked client")
            .hasMessageNotContaining("password");
        execute(url, "ann", ann, "INSERT INTO t VALUES (2)");
      }
    }
  }

  private static void execute(String url, String user, String password, String sql)
      throws SQLException {
    try (Connection connection = DriverManager.getConnection(url, user, password)) {
      connection.createStatement().execute(sql);
    }
  }

  private static int insert(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.executeUpdate("INSERT INTO t DEFAULT VALUES");
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("40001");
      return 0;
    }
  }
}
