package dev.lockstep.benchmarks;

import java.util.List;

/**
 * Lines between measurements, as SVG.
 *
 * @deprecated use {@link dev.lockstep.report.LinePlot}
 */
@Deprecated
public final class LinePlot {
  /**
   * One measurement.
   *
   * @param label is written beside it
   */
  public record Point(double x, double y, String label) {}

  private final dev.lockstep.report.LinePlot plot;

  /** An empty plot. */
  public LinePlot(String title, Axis across, Axis up) {
    this(
        new dev.lockstep.report.LinePlot(
            title,
            new dev.lockstep.report.Axis(across.label(), across.logarithmic()),
            new dev.lockstep.report.Axis(up.label(), up.logarithmic())));
  }

  private LinePlot(dev.lockstep.report.LinePlot plot) {
    this.plot = plot;
  }

  /** Throughput across, median latency up. */
  public static LinePlot ofLatency(String title) {
    return new LinePlot(dev.lockstep.report.LinePlot.ofLatency(title));
  }

  /** Adds a line; its points in their order. Without points there is no line. */
  public void add(String name, int color, boolean dashed, List<Point> points) {
    plot.add(
        name,
        color,
        dashed,
        points.stream()
            .map(point -> new dev.lockstep.report.LinePlot.Point(point.x, point.y, point.label))
            .toList());
  }

  /** The picture. */
  public String toSvg() {
    return plot.toSvg();
  }
}
