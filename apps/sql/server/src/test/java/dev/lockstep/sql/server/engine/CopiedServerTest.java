package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class CopiedServerTest {
  @Test
  void stoppingACopyLeavesTheServerRunning(@TempDir Path folder) throws Exception {
    Path data = Files.createDirectories(folder.resolve("original/data"));
    Path copy = Files.createDirectories(folder.resolve("copy/data"));
    Process server = new ProcessBuilder("sleep", "600").directory(data.toFile()).start();

    try {
      for (Path each : List.of(data, copy)) {
        Files.writeString(each.resolve("postmaster.pid"), server.pid() + "\n" + data + "\n");
      }
      assertThat(PostgresServer.process(copy.getParent())).isEmpty();
      PostgresServer.stop(copy.getParent());
      Path renamed = Files.move(data.getParent(), folder.resolve("renamed"));
      assertThat(PostgresServer.process(renamed)).contains(server.toHandle());
    } finally {

      server.destroyForcibly();
    }
  }
}
