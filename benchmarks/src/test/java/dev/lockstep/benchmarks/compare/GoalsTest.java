package dev.lockstep.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class GoalsTest {
  private static final Side LOCKSTEP = Sides.lockstep(1, false);
  private final Results results = new Results(new Plan(List.of(), 3, 1, 1));

  private void add(Side side, double... throughputs) {
    for (int round = 0; round < throughputs.length; round++) {
      results.add(
          round, side, Load.of(0, 200, 1), new Figure(throughputs[round], 1, 2, 10, 300, 0));
    }
  }

  @Test
  void ratiosAreOfOneRoundEachAndWhatWasNotMeasuredIsLeftOut() {
    add(LOCKSTEP, 100, 600, 250);
    add(Sides.floor(1), 1000, 2000, 1000);
    add(Sides.peer("aeron", false), 400, 100);
    add(Sides.peer("jraft", false), 100, 800);
    results.add(1, LOCKSTEP, Vital.FAILOVER, 700);

    assertThat(Goals.of(results).stream().map(row -> String.join("|", row.cells().subList(1, 7))))
        .containsExactly(
            "at least 0.20 x|0.25 x|0.10 x to 0.30 x|250|1,000|yes",
            "at least 2.50 x|0.50 x|0.25 x to 0.75 x|250|600|no",
            "at most 1,000 ms|700 ms|700 ms to 700 ms|||yes",
            "at most 256 MB|300 MB|300 MB to 300 MB|||no");
  }
}
