package dev.lockstep.cli;

import dev.lockstep.testsupport.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever an operator does in whatever order, no acknowledged write is lost, the group can be
 * managed, and a backup can be made. The system properties {@code sequences.count} and {@code
 * sequences.seed} set the number of sequences and the first seed. A failure keeps its folder.
 */
@Timeout(600)
@Tag("integration")
class OperatorSequenceTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  static LongStream seeds() {
    long first = Long.getLong("sequences.seed", 1);
    return LongStream.range(first, first + Long.getLong("sequences.count", Sizes.of(4, 10)));
  }

  @Test
  void aShortSequence() throws IOException {
    run(3, 4); // three replicas: a refused change, a restore, a lost disk and a new learner
  }

  @Tag("slow")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void tenActions(long seed) throws IOException {
    run(seed, 10);
    System.out.println("operator sequence " + seed + " passed");
  }

  @Tag("slow")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void years(long seed) throws IOException {
    try (YearsSequence sequence = new YearsSequence(folder, seed)) {
      try {
        System.out.println("years of seed " + seed + " passed: " + sequence.run(5));
      } catch (Exception | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e + "\n" + sequence.story(), e);
      }
    }
  }

  private void run(long seed, int actions) throws IOException {
    try (OperatorSequence sequence = new OperatorSequence(folder, seed)) {
      try {
        sequence.run(actions);
      } catch (Exception | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e + "\n" + sequence.story(), e);
      }
    }
  }
}
