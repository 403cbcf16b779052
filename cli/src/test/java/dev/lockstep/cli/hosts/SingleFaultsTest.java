package dev.lockstep.cli.hosts;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each fault on separate hosts. */
@Tag("slow")
@Timeout(1_000)
class SingleFaultsTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"byzantine", "crash"})
  void writesGoOnAndHealthIsTrue(String system) throws Exception {
    Namespaces.run(folder, system, "singles");
  }

  @ParameterizedTest
  @ValueSource(strings = {"byzantine", "crash"})
  void writesGoOnWhileEachHostGetsANewAddress(String system) throws Exception {
    Namespaces.run(folder, system, "rollout");
  }
}
