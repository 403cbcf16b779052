package dev.lockstep.report;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/** Lines between measurements, as SVG. */
@NullMarked
public final class LinePlot {
  /**
   * One measurement.
   *
   * @param label is written beside it
   */
  public record Point(double x, double y, String label) {}

  private record Line(String name, String color, boolean dashed, List<Point> points) {}

  private static final String GRID = "#e3e3e3";
  private static final String GRAY = "#555555";
  private static final int WIDTH = 900;
  private static final int HEIGHT = 560;
  private static final int LEFT = 76;
  private static final int RIGHT = 190;
  private static final int TOP = 50;
  private static final int BOTTOM = 62;

  private final String title;
  private final Axis across;
  private final Axis up;
  private final List<Line> lines = new ArrayList<>();
  private double leastX = Double.MAX_VALUE;
  private double mostX;
  private double leastY = Double.MAX_VALUE;
  private double mostY;

  /** An empty plot. */
  public LinePlot(String title, Axis across, Axis up) {
    this.title = title;
    this.across = across;
    this.up = up;
  }

  /** Throughput across, median latency up. */
  public static LinePlot ofLatency(String title) {
    return new LinePlot(
        title, new Axis("operations per second", true), new Axis("median latency, ms", true));
  }

  /** Adds a line; its points in their order. Without points there is no line. */
  public void add(String name, int color, boolean dashed, List<Point> points) {
    if (points.isEmpty()) {
      return;
    }
    lines.add(new Line(name, Svg.color(color), dashed, List.copyOf(points)));
    for (Point point : points) {
      leastX = Math.min(leastX, point.x);
      mostX = Math.max(mostX, point.x);
      leastY = Math.min(leastY, point.y);
      mostY = Math.max(mostY, point.y);
    }
  }

  /** The picture. */
  public String toSvg() {
    Svg svg = new Svg(WIDTH, HEIGHT);
    svg.text(LEFT, 28, "start", Svg.BLACK, 17, title);
    if (!lines.isEmpty()) {
      Axis.Range x = across.range(leastX, mostX);
      Axis.Range y = up.range(leastY, mostY);
      grid(svg, x, y);
      for (int i = 0; i < lines.size(); i++) {
        draw(svg, lines.get(i), x, y);
        legend(svg, lines.get(i), i);
      }
    }
    return svg.toString();
  }

  private static double x(double value, Axis.Range range) {
    return LEFT + (WIDTH - LEFT - RIGHT) * range.place(value);
  }

  private static double y(double value, Axis.Range range) {
    return HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * range.place(value);
  }

  private void grid(Svg svg, Axis.Range rangeX, Axis.Range rangeY) {
    for (double value : rangeX.ticks()) {
      double at = x(value, rangeX);
      svg.line(at, TOP, at, HEIGHT - BOTTOM, GRID, false);
      svg.text(at, HEIGHT - BOTTOM + 20, "middle", GRAY, 12, Axis.text(value));
    }
    for (double value : rangeY.ticks()) {
      double at = y(value, rangeY);
      svg.line(LEFT, at, WIDTH - RIGHT, at, GRID, false);
      svg.text(LEFT - 8, at + 4, "end", GRAY, 12, Axis.text(value));
    }
    svg.text((LEFT + WIDTH - RIGHT) / 2.0, HEIGHT - 16, "middle", Svg.BLACK, 13, across.label());
    svg.verticalLabel((TOP + HEIGHT - BOTTOM) / 2, up.label());
  }

  private static void draw(Svg svg, Line line, Axis.Range rangeX, Axis.Range rangeY) {
    StringJoiner steps = new StringJoiner(" L", "M", "");
    for (Point point : line.points) {
      steps.add(Svg.format("%.1f %.1f", x(point.x, rangeX), y(point.y, rangeY)));
    }
    svg.path(steps.toString(), line.color, 2, line.dashed);
    for (Point point : line.points) {
      double atX = x(point.x, rangeX);
      double atY = y(point.y, rangeY);
      svg.dot(atX, atY, line.color);
      svg.text(atX + 6, atY - 6, "start", line.color, 10, point.label);
    }
  }

  private static void legend(Svg svg, Line line, int place) {
    int top = TOP + 10 + 22 * place;
    int left = WIDTH - RIGHT + 16;
    svg.path(Svg.format("M%d %d h30", left, top), line.color, 2, line.dashed);
    svg.text(left + 38, top + 4, "start", Svg.BLACK, 12, line.name);
  }
}
