package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.testsupport.Sizes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs of {@link SimulatedOrdering}; {@code -Dfabric.seeds=A-B} for others than the usual ones. */
@Tag("integration")
class SimulatedOrderingTest {
  @TempDir Path folder;

  /** A node that lies all the time is warned of all the time. */
  @BeforeAll
  static void expectLies() {
    ((Logger) LoggerFactory.getLogger(ChainFollower.class)).setLevel(Level.ERROR);
  }

  @AfterAll
  static void warnAgain() {
    ((Logger) LoggerFactory.getLogger(ChainFollower.class)).setLevel(null);
  }

  private void run(long from, long to) throws Exception {
    for (long seed = from; seed <= to; seed++) {
      try {
        new SimulatedOrdering(seed, folder.resolve("seed-" + seed)).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  @Test
  void nothingWrongIsDeliveredAndNothingIsLost() throws Exception {
    run(1, 2);
  }

  @Test
  void aSeedIsAlwaysTheSameRun() throws Exception {
    assertThat(new SimulatedOrdering(7, folder.resolve("one")).run())
        .isEqualTo(new SimulatedOrdering(7, folder.resolve("other")).run());
  }

  @Test
  @Tag("slow")
  void manySeeds() throws Exception {
    String[] seeds = System.getProperty("fabric.seeds", "3-" + Sizes.of(30, 203)).split("-");
    run(Long.parseLong(seeds[0]), Long.parseLong(seeds[seeds.length - 1]));
  }
}
