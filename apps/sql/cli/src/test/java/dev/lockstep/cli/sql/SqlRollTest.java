package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The core commands run a database as they run any other group. */
@Tag("slow")
class SqlRollTest {
  @Test
  @Timeout(600)
  void upRollAndDown(@TempDir Path folder) throws Exception {
    String shop = folder.resolve("shop").toString();
    run("sql", "init", shop, "--base-port=" + SqlProcesses.freePorts());
    try {
      run("up", shop);
      run(
          "sql",
          "shell",
          shop,
          "-e",
          "create table t (id int primary key); insert into t values (4711)");
      assertThat(run("roll", shop)).contains("replica 0: started", "replica 0: takes part");
      assertThat(run("sql", "shell", shop, "-e", "select id from t")).contains("4711");
    } finally {
      run("down", shop);
    }
  }

  private static String run(String... arguments) {
    Commands.Output output = Commands.run(arguments);
    assertThat(output.code()).as(output.out() + output.err()).isZero();
    return output.out();
  }
}
