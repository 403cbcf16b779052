package dev.lockstep.simulator.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.lockstep.protocol.rules.Forecast;
import dev.lockstep.protocol.rules.Placement;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.Weights;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ForecastTest {
  private static final List<Integer> ALL = List.of(0, 1, 2, 3, 4);

  private static List<Expected> rows() {
    return Expected.all();
  }

  @Test
  void equalsTheModel() {
    for (Expected row : rows()) {
      Forecast forecast =
          new Forecast(row.view(), SiteMatrix.ec2(), row.geography().replicaSites(), 0);
      ALL.forEach(site ->
          assertThat(forecast.writeMicros(row.view().leader(0), site) / 1e3)
              .as("%s", row)
              .isCloseTo(row.millis().get(site), within(0.1)));
    }
  }

  @Test
  void nothingIsAnsweredWithoutALeaderOrAQuorum() {
    Expected four = rows().get(0);
    List<Integer> sites = four.geography().replicaSites();

    assertThat(new Forecast(four.view(), SiteMatrix.ec2(), sites, 0b0001).meanMicros(0, ALL))
        .isEqualTo(Forecast.NEVER);
    assertThat(new Forecast(four.view(), SiteMatrix.ec2(), sites, 0b0110).meanMicros(0, ALL))
        .isEqualTo(Forecast.NEVER);
  }

  @Test
  void searchFindsTheBestOfAllAssignments() {
    Map<String, List<Expected>> kinds =
        rows().stream()
            .filter(row -> !Weights.heavy(row.view()).isEmpty())
            .collect(Collectors.groupingBy(row -> row.view().mode() + row.replies()));

    kinds.forEach((kind, rows) -> {
      double best =
          rows.stream()
              .mapToDouble(
                  row -> row.millis().stream().mapToDouble(Double::doubleValue).sum() / ALL.size())
              .min()
              .orElseThrow();
      Expected any = rows.get(0);
      Placement found =
          Placement.best(
              any.view(), SiteMatrix.ec2(), any.geography().replicaSites(), ALL, Set.of());
      assertThat(found.meanMicros() / 1e3).as(kind).isCloseTo(best, within(0.1));
    });
  }
}
