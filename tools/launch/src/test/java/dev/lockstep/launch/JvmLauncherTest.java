package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class JvmLauncherTest {
  @TempDir private Path folder;

  @Test
  void aProcessDoesNotRunUnlessItsIdIsRecorded() throws Exception {
    Files.createDirectory(folder.resolve("a.pid.tmp"));
    ProcessSpec spec =
        new ProcessSpec(
            "a", folder, List.of(), folder.resolve("a.pid"), folder.resolve("log"), any -> null);
    List<ProcessHandle> earlier = ProcessHandle.current().children().toList();

    assertThatIOException().isThrownBy(() -> new JvmLauncher(getClass()).start(spec));

    ProcessHandle.current()
        .children()
        .filter(child -> !earlier.contains(child))
        .forEach(child -> child.onExit().join());
    // Java would have said that this class has no main method.
    assertThat(spec.logFile()).isEmptyFile();
  }
}
