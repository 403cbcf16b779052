package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testsupport.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlLoneReplicaTest {
  private static final String VALUE = "the-only-row";

  @TempDir private Path folder;

  private Commands.Output sql(String command, String... options) {
    return Commands.run(
        Stream.concat(Stream.of("sql", command, folder + "/shop"), Stream.of(options))
            .toArray(String[]::new));
  }

  private String rows() {
    return sql("shell", "-e", "SELECT v FROM t").out();
  }

  @AfterEach
  void end() {
    sql("down");
  }

  @Test
  void verifyMendsATableThatHasLostItsPages() throws Exception {
    sql("init", "--faults=0", "--base-port=" + TestGroup.freePorts());
    sql("up");
    sql("shell", "-e", "CREATE TABLE t (v text); INSERT INTO t VALUES ('" + VALUE + "')");
    assertThat(rows()).contains(VALUE);
    sql("down");
    try (Stream<Path> files = Files.walk(folder.resolve("shop/replica-0/database/data/base"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(VALUE)) {
          Files.write(file, new byte[0]);
        }
      }
    }
    sql("up");
    assertThat(rows()).contains("0 rows");

    sql("verify");

    Await.until("the row is back", () -> rows().contains(VALUE));
  }
}
