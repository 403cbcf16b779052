package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.storage.WorkCheckpoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A clean stop spares the next start the work of costly commands. */
@Tag("integration")
class CostlyCommandsTest extends GroupTest {
  private static final String COSTLY =
      " if (x == 200) java.util.concurrent.locks.LockSupport.parkNanos(1_100_000_000L);";

  @Test
  void theSameCodeStartsFromTheStopAndChangedCodeIsStillCompared() throws Exception {
    group.init("--replicas 1");
    Shop.start(group, Shop.ANY_STEP + COSTLY);
    Shop.bid(group, 200);
    group.ok("down @g");
    assertThat(WorkCheckpoint.in(group.path("g/replica-0/data"))).isPositive();
    group.ok("up @g");
    assertThat(Shop.highest(group)).isEqualTo(200);
    group.ok("down @g");

    Shop.build(group, "v2", Shop.STEPS_OF_TEN);
    assertThat(group.refused("replay @g --classpath @v2")).contains("gives other");
    assertThat(group.refused("replica @g/replica-0 --classpath @v2")).contains("gives other");
    group.ok("up @g");
    assertThat(Shop.highest(group)).isEqualTo(200);
  }
}
