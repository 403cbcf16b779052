package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.sql.server.commit.SkippedCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A restored database replays a log whose signatures were made before the restore. */
@Tag("slow")
@Timeout(600)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlRestoreTest {
  @TempDir Path folder;

  private static String run(String... arguments) {
    Commands.Output output = Commands.run(arguments);
    assertThat(output.code()).as(output.out() + output.err()).isZero();
    return output.out();
  }

  @Test
  void vouchedTransactionsAreRestored() throws IOException {
    String shop = folder.resolve("shop").toString();
    String backup = folder.resolve("backup").toString();
    try (SqlProcesses processes = new SqlProcesses(folder)) {
      processes.startAll();
      processes.awaitHealth(() -> false);
      run(
          "sql",
          "shell",
          shop,
          "-e",
          "create table t (id int generated always as identity, v int); insert into t (v) values (1); insert into t (v) select max(v) + 1 from t");
      run("sql", "verify", shop);
      String skipped = "999999-0badf00d";
      run("sql", "skip", shop, skipped);
      processes.kill(0);
      processes.start(0);
      processes.awaitHealth(() -> false);
      run("backup", processes.replica(0).toString(), backup);
      run("sql", "shell", shop, "-e", "delete from t");
      for (int id = 0; id < 4; id++) {
        processes.kill(id);
        Files.move(processes.replica(id).resolve("data"), folder.resolve("before-" + id));
      }

      run("restore", backup, shop, "--forget-later-decisions");
      Files.delete(processes.replica(1).resolve(SkippedCommands.FILE));
      Commands.Output refused = Commands.run("sql", "replica", processes.replica(1).toString());
      assertThat(refused.err()).contains("lockstep sql skip DIR " + skipped);
      run("sql", "skip", shop, skipped);
      processes.startAll();
      processes.awaitHealth(() -> false);

      assertThat(Commands.run("sql", "shell", shop, "-e", "insert into t (v) values (3)").err())
          .contains("lockstep sql raise-sequences");
      run("sql", "raise-sequences", shop, "--by", "10");
      run("sql", "raise-sequences", shop, "--by", "10");
      assertThat(
              run(
                  "sql",
                  "shell",
                  shop,
                  "--json",
                  "-e",
                  "insert into t (v) values (3); select sum(id * v) + 1000 from t"))
          .contains("1044");
    }
  }
}
