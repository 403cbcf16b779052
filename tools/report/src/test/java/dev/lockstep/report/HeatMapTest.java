package dev.lockstep.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

class HeatMapTest {
  @Test
  void namesStayTextAndTheHighestPairIsDarkest() throws Exception {
    String svg =
        HeatMap.ofPairs(
            "a & b", List.of("<script>", "b", "c"), (row, column) -> row + column == 1 ? 250 : 0);
    String text =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)))
            .getDocumentElement()
            .getTextContent();
    assertThat(text).contains("a & b", "<script> (1)", "250");
    assertThat(svg.lines().filter(line -> line.contains("#8c1d04"))).hasSize(2);
    assertThat(svg.lines().filter(line -> line.contains("#fff5eb"))).hasSize(4);
  }

  @Test
  void allZerosAreLight() {
    assertThat(HeatMap.ofPairs("t", List.of("a", "b"), (row, column) -> 0))
        .contains("#fff5eb")
        .doesNotContain("NaN");
  }
}
