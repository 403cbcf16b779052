package dev.lockstep.cli.hosts;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drawn pairs of faults on separate hosts, and loads that must raise no alarm. */
@Tag("slow")
@Timeout(1_000)
class PairedFaultsTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"byzantine", "crash"})
  void writesResumeAndHealthIsTrue(String system) throws Exception {
    Namespaces.run(folder, system, "pairs");
  }

  @ParameterizedTest
  @ValueSource(strings = {"byzantine", "crash"})
  void overloadAnIdleDiskAndASlowCatchUp(String system) throws Exception {
    Namespaces.run(folder, system, "extremes");
  }
}
