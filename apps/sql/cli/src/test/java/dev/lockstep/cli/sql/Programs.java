package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs other programs. */
final class Programs {
  private Programs() {}

  /** Returns what a program printed, which must end with exit code 0. */
  static String run(Path scratch, String... command) throws IOException, InterruptedException {
    Path log = Files.createTempFile(scratch, "output", ".txt");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      process.getOutputStream().close();
      boolean ended = process.waitFor(10, TimeUnit.MINUTES);
      String output = Files.readString(log);
      assertThat(ended && process.exitValue() == 0).as("%s%n%s", List.of(command), output).isTrue();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
