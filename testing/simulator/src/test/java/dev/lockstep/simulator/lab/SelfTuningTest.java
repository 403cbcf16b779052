package dev.lockstep.simulator.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.rules.Forecast;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.plan.Geography;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RULES 44 on the EC2 matrix, with five replicas and tentative replies. */
class SelfTuningTest {
  /** The mean over five clients under the best of all assignments, in milliseconds. */
  private static final double BEST = 265.1;

  private static final double BEST_WITH_SLOW_OREGON = 359;

  private static List<Expected> assignments() {
    return Expected.all().stream()
        .filter(row -> row.replies().equals("ahead") && row.view().size() == 5)
        .toList();
  }

  private static LabResult run(View view, int jitterPercent, Load load, Slowdown slowdown) {
    View tuned =
        new View(
            0,
            1,
            view.mode(),
            view.window(),
            view.members(),
            1,
            view.leaderOrder(),
            view.regencyBase(),
            view.limits().with(view.limits().policy().withTuning(true)));
    return Lab.run(tuned, Geography.of(SiteMatrix.ec2(), jitterPercent), load, 0, slowdown, 1);
  }

  private static double forecastMillis(View view, SiteMatrix matrix) {
    List<Integer> all = List.of(0, 1, 2, 3, 4);
    return new Forecast(view, matrix, all, 0)
            .meanMicros(view.leader(view.regencyBase() * Integer.signum(view.id())), all)
        / 1e3;
  }

  private static void reachesTheBest(Expected row) {
    LabResult result = run(row.view(), 0, Load.writes(0, 20), Slowdown.NONE);

    assertThat(result.failed()).isZero();
    assertThat(forecastMillis(result.lastView(), SiteMatrix.ec2()))
        .as("%s", row)
        .isLessThan(1.12 * BEST);
    assertThat(result.writes().stream().mapToDouble(Latencies::median).average().orElseThrow())
        .as("%s", row)
        .isLessThan(1.12 * BEST);
  }

  @Test
  void fromOneAssignment() {
    reachesTheBest(assignments().get(22));
  }

  @Test
  @Tag("slow")
  void fromEachAssignment() {
    assertThat(assignments()).hasSize(50).allSatisfy(SelfTuningTest::reachesTheBest);
  }

  @Test
  @Tag("slow")
  void movesAwayFromASiteThatSlowsDown() {
    View best =
        Groups.view(View.Mode.BYZANTINE, 8, List.of(2, 1, 1, 1, 2), 4, Policy.Replies.TENTATIVE);

    LabResult result = run(best, 0, Load.writes(0, 60), new Slowdown(0, 200_000));

    assertThat(result.lastView().id()).isEqualTo(1);
    long[][] slowed = new long[5][5];
    IntStream.range(0, 5)
        .forEach(from ->
            Arrays.setAll(
                slowed[from],
                to ->
                    2 * SiteMatrix.ec2().oneWayMicros(from, to)
                        + (from == 0 || to == 0 ? 200_000 : 0)));
    assertThat(forecastMillis(result.lastView(), new SiteMatrix(SiteMatrix.ec2().sites(), slowed)))
        .isLessThan(1.12 * BEST_WITH_SLOW_OREGON);
  }

  @Test
  @Tag("slow")
  void steadyHourWithJitterHasOneChange() {
    assertThat(
            run(assignments().get(22).view(), 10, Load.writes(0, 3_600), Slowdown.NONE)
                .lastView()
                .id())
        .isEqualTo(1);
  }
}
