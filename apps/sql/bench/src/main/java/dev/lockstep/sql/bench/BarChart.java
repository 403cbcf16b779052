package dev.lockstep.sql.bench;

import java.util.List;

/**
 * Groups of bars from zero on, with their values above them, as SVG.
 *
 * @deprecated use {@link dev.lockstep.report.BarChart}
 */
@Deprecated
public final class BarChart {
  private final dev.lockstep.report.BarChart chart;

  /**
   * @param unit of all values, written up the side
   * @param groups names below the bars
   */
  public BarChart(String title, String unit, List<String> groups) {
    chart = new dev.lockstep.report.BarChart(title, unit, groups);
  }

  /** Adds a bar to each group. */
  public void add(String name, List<Double> values) {
    chart.add(name, values);
  }

  /** The drawing. */
  public String toSvg() {
    return chart.toSvg();
  }
}
