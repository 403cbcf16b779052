package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which process a pid file stands for, after its folder was copied or its process has ended. */
@EnabledOnOs(OS.LINUX)
class ProcessIdentityTest {
  @TempDir private Path folder;
  private Process process;

  @AfterEach
  void kill() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  @Test
  void aProcessFollowsItsFolderAndNoCopy() throws IOException {
    start("a/log");
    copy("a", "copy");
    Files.createSymbolicLink(folder.resolve("link"), folder.resolve("a"));
    assertThat(file("copy").process()).isEmpty();
    assertThat(file("a").process()).isPresent();
    assertThat(file("link").process()).isPresent();

    Files.move(folder.resolve("a"), folder.resolve("renamed"));
    Files.delete(folder.resolve("renamed/log"));
    copy("renamed", "a");
    assertThat(file("renamed").process()).isPresent();
    assertThat(file("a").process()).isEmpty();
  }

  @Test
  void theArgumentsDecideIfTheLogIsElsewhere() throws IOException {
    start("log");
    copy("a", "copy");
    assertThat(file("a").process()).isPresent();
    assertThat(file("copy").process()).isEmpty();
  }

  @Test
  void aProcessThatNobodyReapsHasEnded() throws Exception {
    process = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start();
    ProcessHandle child =
        ProcessHandle.of(Long.parseLong(process.inputReader().readLine())).orElseThrow();
    file("").write(child);
    ProcessSpec spec =
        new ProcessSpec(
            "a", folder, List.of(), file("").path(), folder.resolve("log"), any -> null);
    LocalProcesses processes = new LocalProcesses(new JvmLauncher(getClass()), event -> {});
    assertThat(processes.find(spec)).isPresent();
    assertThat(processes.stop(spec, Duration.ofSeconds(5))).isTrue();
    assertThat(processes.find(spec)).isEmpty();
  }

  private void start(String log) throws IOException {
    Files.createDirectory(folder.resolve("a"));
    process =
        new ProcessBuilder("sh", "-c", "(echo >&2); read line", "a")
            .directory(folder.toFile())
            .redirectOutput(folder.resolve(log).toFile())
            .start();
    process.errorReader().readLine();
    file("a").write(process.toHandle());
  }

  private void copy(String from, String to) throws IOException {
    Files.createDirectory(folder.resolve(to));
    Files.copy(file(from).path(), file(to).path());
  }

  private PidFile file(String in) {
    return new PidFile(folder.resolve(in).resolve("a.pid"));
  }
}
