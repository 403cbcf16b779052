package dev.lockstep.fabric.bench;

import dev.lockstep.report.Axis;
import dev.lockstep.report.LinePlot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Envelopes per second by the number of receivers, with a line for each size of envelopes. */
public final class ThroughputPlot {
  private ThroughputPlot() {}

  /**
   * Writes it as SVG.
   *
   * @param rows of {@link Measurement}
   */
  public static void write(Path file, String title, List<Map<String, Object>> rows)
      throws IOException {
    Map<Integer, List<LinePlot.Point>> lines = new TreeMap<>();
    for (Map<String, Object> row : rows) {
      double rate = ((Number) row.get("envelopesPerSecond")).doubleValue();
      lines
          .computeIfAbsent((Integer) row.get("dataBytes"), size -> new ArrayList<>())
          .add(
              new LinePlot.Point(
                  ((Number) row.get("receivers")).doubleValue(),
                  rate,
                  String.format("%.0f", rate)));
    }
    LinePlot plot =
        new LinePlot(title, new Axis("receivers", true), new Axis("envelopes per second", false));
    int color = 0;
    for (Map.Entry<Integer, List<LinePlot.Point>> line : lines.entrySet()) {
      plot.add(line.getKey() + " B", color++, false, line.getValue());
    }
    Files.writeString(file, plot.toSvg());
  }
}
