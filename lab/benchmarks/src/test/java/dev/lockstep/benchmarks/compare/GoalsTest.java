package dev.lockstep.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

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

    assertThat(Goals.of(results))
        .extracting(
            row -> row.wanted().value(),
            row -> row.measured().median(),
            row -> row.measured().least(),
            row -> row.measured().most(),
            Goals.Row::isMet)
        .containsExactly(
            tuple(0.2, 0.25, 0.1, 0.3, true),
            tuple(2.5, 0.5, 0.25, 0.75, false),
            tuple(1000.0, 700.0, 700.0, 700.0, true),
            tuple(256.0, 300.0, 300.0, 300.0, false));
  }

  @Test
  void reportsTheGoalsOfDurableRuns() {
    Side durable = Sides.lockstep(1, true);
    Load load = Load.of(0, 200, 1);
    Results run = new Results(new Plan(List.of(new Plan.Stage(durable, List.of(load))), 1, 1, 1));
    run.add(0, durable, load, new Figure(100, 1, 2, 10, 200, 0));
    run.add(0, Sides.peer("jraft", true), load, new Figure(400, 1, 2, 10, 300, 0));
    run.add(0, durable, Vital.FAILOVER, 150);

    assertThat(Goals.of(run))
        .extracting(row -> row.measured().median(), row -> row.wanted().value())
        .containsExactly(tuple(0.25, 1.1), tuple(150.0, 250.0), tuple(200.0, 256.0));
  }
}
