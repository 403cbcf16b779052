package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The server of a replica. */
@Timeout(120)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class LastingServerTest {
  @TempDir Path parent;

  private static PostgresServer open(Path folder) throws IOException {
    return PostgresServer.open(PostgresInstallation.newest().orElseThrow(), folder, "C");
  }

  /** Makes a table, and waits to be killed. */
  static void main(String[] arguments) throws Exception {
    open(Path.of(arguments[0])).administer("CREATE TABLE t (id int)");
    System.out.println("made");
    Thread.sleep(Duration.ofMinutes(2));
  }

  @Test
  void itEndsWithItsProcessAndKeepsItsFilesUnlessTheyAreDamaged() throws Exception {
    Path folder = parent.resolve("database");
    Process owner =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                folder.toString())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(owner.inputReader().lines().filter("made"::equals).findFirst()).isPresent();
      assertThat(PostgresServer.process(folder)).isPresent();
    } finally {
      owner.toHandle().destroyForcibly();
    }
    while (PostgresServer.process(folder).isPresent()) {
      Thread.sleep(20);
    }
    try (PostgresServer again = open(folder)) {
      again.administer("SELECT FROM t");
    }

    PostgresInstallation newest = PostgresInstallation.newest().orElseThrow();
    assertThatThrownBy(
            () -> PostgresServer.open(new PostgresInstallation(14, newest.bin()), folder, "C"))
        .hasMessageContaining("belongs to PostgreSQL " + newest.major());

    Files.write(folder.resolve("data/global/pg_control"), new byte[8192]);
    try (PostgresServer anew = open(folder)) {
      assertThatThrownBy(() -> anew.administer("SELECT FROM t"))
          .hasMessageContaining("does not exist");
    }
  }
}
