package dev.lockstep.simulator.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.plan.Geography;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LabTest {
  @Test
  @Tag("integration")
  void someAssignmentsMeetTheModel() {
    List<Expected> rows = rows();
    IntStream.range(0, rows.size())
        .filter(row -> row % 13 == 0)
        .mapToObj(rows::get)
        .forEach(LabTest::check);
  }

  @Test
  @Tag("slow")
  void everyAssignmentMeetsTheModel() {
    rows().forEach(LabTest::check);
  }

  private static List<Expected> rows() {
    return Expected.all();
  }

  private static void check(Expected row) {
    LabResult result = Lab.run(row.view(), row.geography(), Load.writes(0, 12), 0, 1);

    for (int site = 0; site < row.millis().size(); site++) {
      assertThat(result.writes().get(site).median() - row.millis().get(site))
          .as("%s, site %d", row, site)
          .isBetween(0.0, 5.0);
    }
  }

  @Test
  @Tag("slow")
  void fsyncIsOnThePathTwice() {
    Expected row = rows().get(0);

    LabResult result = Lab.run(row.view(), row.geography(), Load.writes(0, 60), 10_000, 1);

    assertThat(result.writes().get(0).mean() - row.millis().get(0)).isBetween(12.0, 32.0);
  }

  @Test
  @Tag("slow")
  void tentativeExecutionKeepsItsGainUnderLoad() {
    View view =
        Groups.view(View.Mode.BYZANTINE, 32, List.of(2, 1, 1, 1, 2), 0, Policy.Replies.TENTATIVE);

    LabResult result =
        Lab.run(view, Geography.of(SiteMatrix.ec2(), 0), Load.writes(1_000, 2), 0, 1);

    assertThat(result.writes().get(0).median()).isLessThan(185);
  }
}
