package dev.lockstep.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ComparisonTest {

  @Test
  void eachSideIsMeasuredAndNothingIsLeftRunning() throws Exception {
    Plan plan =
        Plan.of(
            new Plan.Wish(Set.of("floor"), Set.of(0), Set.of(5), Set.of(2), Plan.Fsync.YES, false),
            1,
            1,
            1);
    List<String> progress = new ArrayList<>();
    Results results = new Comparison(plan, "", progress::add).run();
    assertThat(results.failures()).isEmpty();
    assertThat(progress).hasSize(3);
    assertThat(results.vital(0, Sides.lockstep(1, true), Vital.FAILOVER)).isPositive();
    // Shared and own connections, for the bare pattern and Lockstep in both modes.
    assertThat(results.cells()).hasSize(6);
    for (Results.Cell cell : results.cells()) {
      assertThat(results.spread(cell, Figure::throughput).least()).isPositive();
      assertThat(results.spread(cell, Figure::failures).most()).isZero();
    }
    assertThat(ProcessHandle.current().descendants()).isEmpty();
  }

  @Test
  void aSideThatCannotStartSaysWhy() throws Exception {
    Side missing =
        new Side("missing", "Missing", "dev.lockstep.no.Such", 3, 1, false, "nothing", "nothing");
    Plan plan = new Plan(List.of(new Plan.Stage(missing, List.of(Load.of(0, 1, 1)))), 1, 1, 1);
    Results results = new Comparison(plan, "", line -> {}).run();
    assertThat(results.failures().get(missing)).contains("dev.lockstep.no.Such");
    assertThat(ProcessHandle.current().descendants()).isEmpty();
  }
}
