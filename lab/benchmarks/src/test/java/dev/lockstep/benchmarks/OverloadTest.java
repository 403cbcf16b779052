package dev.lockstep.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OverloadTest {
  private static Overload.Step step(double multiple, double useful, long megabytes) {
    return new Overload.Step(
        multiple, 1000 * multiple, 900 * multiple, useful, 0, 0, 1, megabytes << 20, 7 << 20);
  }

  @Test
  void theSummaryComparesTheHighestLoadWithTheBestOne() {
    List<Overload.Curve> curves =
        List.of(
            new Overload.Curve(
                "HTTP",
                List.of(step(0.5, 500, 1), step(1, 990, 2), step(2, 1200, 3), step(10, 900, 4))));
    assertThat(Overload.tables(curves))
        .contains("| HTTP | 1,000 | 75% | 2, 4 | 7, 7 |", "| HTTP | 10,000 | 9,000 | 900 |");
    assertThat(Overload.plot(curves)).contains("<svg", "HTTP");
  }
}
