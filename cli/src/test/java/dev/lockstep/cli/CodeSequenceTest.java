package dev.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No acknowledged result changes unless a command said so. It takes the properties of {@link
 * OperatorSequenceTest}.
 */
@Tag("slow")
@Timeout(600)
class CodeSequenceTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.lockstep.cli.OperatorSequenceTest#seeds")
  void fiveActions(long seed) throws IOException {
    try (CodeSequence sequence = new CodeSequence(folder, seed)) {
      try {
        sequence.run(5);
        System.out.println("code sequence " + seed + " passed");
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            "seed " + seed + " in " + folder + ": " + e + "\n" + sequence.story(), e);
      }
    }
  }
}
