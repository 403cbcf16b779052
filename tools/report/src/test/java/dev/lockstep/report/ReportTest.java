package dev.lockstep.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class ReportTest {
  @Test
  void markupInEveryTextOfALinePlotStaysText() throws Exception {
    LinePlot plot = new LinePlot("<title>", new Axis("a & b", false), new Axis("p < 1", true));
    plot.add("</text>", 0, false, List.of(new LinePlot.Point(1, 2, "x\u0001>")));
    String text =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(plot.toSvg())))
            .getDocumentElement()
            .getTextContent();
    assertThat(text).contains("<title>", "a & b", "p < 1", "</text>", "x >");
  }

  @Test
  void aTableKeepsItsColumns() {
    MarkdownTable table = new MarkdownTable("name", "ms").row("a|b\nc", 1.5).row("d", null);
    assertThat(table).hasToString("| name | ms |\n| --- | --- |\n| a\\|b c | 1.5 |\n| d | - |\n");
    assertThatIllegalArgumentException().isThrownBy(() -> table.row("short"));
  }

  @Test
  void theMedianOfAnEvenCountIsBetweenTheMiddleValues() {
    assertThat(Spread.of(List.of(9.0, 1.0, 2.0, 4.0))).isEqualTo(new Spread(3, 1, 9));
    assertThat(Spread.of(List.of(9.0, 1.0, 2.0))).isEqualTo(new Spread(2, 1, 9));
  }
}
