package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.sql.server.DatabaseFile;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code sql status} and {@code sql verify} show what would otherwise be found at the next start.
 */
@Tag("slow")
@Timeout(600)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlStatusTest {
  @TempDir Path folder;

  private final List<PostgresServer> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(PostgresServer::close);
  }

  /** With four different results, the client cannot have any replica repaired. */
  @Test
  void databasesThatAllDifferAreShown() throws Exception {
    String shop = folder.resolve("shop").toString();
    try (SqlProcesses processes = new SqlProcesses(folder)) {
      for (int id = 0; id < 3; id++) {
        servers.add(PostgresServer.start(folder.resolve("own-" + id), 0, "C.UTF-8"));
        new DatabaseFile(servers.get(id).address().replace("user=postgres", "user=lockstep"))
            .write(processes.replica(id));
      }
      processes.startAll();
      processes.awaitHealth(() -> false);
      Commands.run(
          "sql",
          "shell",
          shop,
          "-e",
          "create table t (id int primary key, n int); insert into t values (1, 0)");
      assertThat(Commands.run("sql", "verify", shop).out()).contains("Replicas [0, 1, 2, 3] agree");
      assertThat(Commands.run("sql", "status", shop).out()).doesNotContain("DIFFERS");
      for (int id = 0; id < 3; id++) {
        execute(servers.get(id).address(), "update t set n = " + (id + 1));
      }
      assertThat(Commands.run("sql", "verify", shop).out()).contains("NO AGREEMENT");

      Commands.Output status = Commands.run("sql", "status", shop);
      for (int i = 0; i < 200 && !status.out().contains("3: its database DIFFERS"); i++) {
        Thread.sleep(300);
        status = Commands.run("sql", "status", shop);
      }
      assertThat(status.out()).contains("3: its database DIFFERS");
      assertThat(status.code()).isOne();
      Commands.Output remote = Commands.run("sql", "status", shop + "/client");
      assertThat(remote.out()).contains("on its machine has the details");
      assertThat(remote.code()).isOne();
    }
  }

  private static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
