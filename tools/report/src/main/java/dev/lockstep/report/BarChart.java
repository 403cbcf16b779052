package dev.lockstep.report;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Groups of bars from zero on, with their values above them, as SVG. */
@NullMarked
public final class BarChart {
  private record Series(String name, List<Double> values) {}

  private static final int WIDTH = 900;
  private static final int HEIGHT = 480;
  private static final int LEFT = 76;
  private static final int RIGHT = 24;
  private static final int TOP = 84;
  private static final int BOTTOM = 54;
  private static final int LINES = 5;

  private final String title;
  private final String unit;
  private final List<String> groups;
  private final List<Series> series = new ArrayList<>();
  private double most;

  /**
   * An empty chart.
   *
   * @param unit of all values, written up the side
   * @param groups names below the bars
   */
  public BarChart(String title, String unit, List<String> groups) {
    this.title = title;
    this.unit = unit;
    this.groups = List.copyOf(groups);
  }

  /** Adds a bar to each group. */
  public void add(String name, List<Double> values) {
    if (values.size() != groups.size()) {
      throw new IllegalArgumentException(
          values.size() + " values for " + groups.size() + " groups of bars");
    }
    series.add(new Series(name, List.copyOf(values)));
    values.forEach(value -> most = Math.max(most, value));
  }

  /** The drawing. */
  public String toSvg() {
    Svg svg = new Svg(WIDTH, HEIGHT);
    svg.text(LEFT, 28, "start", Svg.BLACK, 17, title);
    double step = step();
    double top = step * LINES;
    for (int i = 0; i <= LINES; i++) {
      double y = y(step * i, top);
      svg.line(LEFT, y, WIDTH - RIGHT, y, "#dddddd", false);
      svg.text(LEFT - 8, y + 4, "end", Svg.BLACK, 12, number(step * i));
    }
    svg.verticalLabel((TOP + HEIGHT - BOTTOM) / 2, unit);
    double groupWidth = (double) (WIDTH - LEFT - RIGHT) / Math.max(1, groups.size());
    for (int group = 0; group < groups.size(); group++) {
      group(svg, group, groupWidth, top);
    }
    int legend = LEFT;
    for (int i = 0; i < series.size(); i++) {
      svg.rectangle(legend, 46, 14, 14, Svg.color(i));
      svg.text(legend + 20, 58, "start", Svg.BLACK, 13, series.get(i).name);
      legend += 40 + 8 * series.get(i).name.length();
    }
    return svg.toString();
  }

  private void group(Svg svg, int group, double groupWidth, double top) {
    double left = LEFT + groupWidth * group;
    double barWidth = groupWidth * 0.8 / Math.max(1, series.size());
    for (int i = 0; i < series.size(); i++) {
      double value = series.get(i).values.get(group);
      double x = left + groupWidth * 0.1 + barWidth * i;
      double y = y(value, top);
      svg.rectangle(x + 1, y, barWidth - 2, HEIGHT - BOTTOM - y, Svg.color(i));
      svg.text(x + barWidth / 2, y - 5, "middle", Svg.BLACK, 11, number(value));
    }
    svg.text(
        left + groupWidth / 2, HEIGHT - BOTTOM + 22, "middle", Svg.BLACK, 13, groups.get(group));
  }

  /** A round number of which five are enough for the highest bar. */
  private double step() {
    double least = Math.max(most, 1e-9) / LINES;
    double power = Math.pow(10, Math.floor(Math.log10(least)));
    for (double factor : new double[] {1, 2, 2.5, 5}) {
      if (factor * power >= least) {
        return factor * power;
      }
    }
    return 10 * power;
  }

  private static double y(double value, double top) {
    return HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * value / top;
  }

  private static String number(double value) {
    if (value >= 10 || value == 0) {
      return Svg.format("%.0f", value);
    }
    return value >= 1 ? Svg.format("%.1f", value) : Svg.format("%.2f", value);
  }
}
