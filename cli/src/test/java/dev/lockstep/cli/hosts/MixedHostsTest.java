package dev.lockstep.cli.hosts;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each fault on separate hosts, of which every second one runs the last release. */
@Tag("slow")
@Timeout(1_000)
class MixedHostsTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"byzantine", "crash"})
  void writesGoOn(String system) throws Exception {
    String jar = System.getProperty("lockstep.released.jar");
    assumeTrue(jar != null, "no released jar is given");
    Namespaces.run(folder, system, "singles", jar);
  }
}
