package dev.lockstep.cli.hosts;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The life of a group on four hosts under a supervisor, by the commands of the manual. */
@Tag("slow")
@Timeout(1_000)
class SupervisedHostsTest {
  @Test
  void noCallFailsBeforeTheRestore(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    String jar = System.getProperty("lockstep.released.jar");
    assumeTrue(
        jar != null && Files.exists(Installations.JAR),
        "it needs the released jar and the built one");
    Namespaces.run(folder, SupervisedTrial.class, false, "supervised", jar);
  }
}
