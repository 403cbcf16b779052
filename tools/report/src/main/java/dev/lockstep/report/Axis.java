package dev.lockstep.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * One axis of a plot.
 *
 * @param label what is along it
 * @param logarithmic whether equal ratios are equally long; else it begins at zero
 */
@NullMarked
public record Axis(String label, boolean logarithmic) {
  private static final int STEPS = 6;

  /** Where an axis begins and ends, and what is written at it. */
  record Range(boolean logarithmic, double from, double to, List<Double> ticks) {
    /** From 0 at its begin to 1 at its end. */
    double place(double value) {
      return logarithmic
          ? Math.log(value / from) / Math.log(to / from)
          : (value - from) / (to - from);
    }
  }

  /** Round numbers that have these values between them. */
  Range range(double least, double most) {
    List<Double> ticks = new ArrayList<>();
    if (logarithmic) {
      double from = floor(least);
      double to = Math.max(ceiling(most), next(from));
      for (double value = from; value <= to * 1.001; value = next(value)) {
        ticks.add(value);
      }
      return new Range(true, from, to, ticks);
    }
    double step = most <= 0 ? 1 : ceiling(most / STEPS);
    double to = 0;
    ticks.add(0.0);
    while (to < most || to == 0) {
      to = step * ticks.size();
      ticks.add(to);
    }
    return new Range(false, 0, to, ticks);
  }

  /** The next lower of 1, 2, 5, 10, ... */
  private static double floor(double value) {
    double power = Math.pow(10, Math.floor(Math.log10(value)));
    return value >= 5 * power ? 5 * power : value >= 2 * power ? 2 * power : power;
  }

  private static double ceiling(double value) {
    double step = floor(value);
    return step == value ? value : next(step);
  }

  private static double next(double step) {
    double power = Math.pow(10, Math.floor(Math.log10(step) + 1e-9));
    double digit = Math.rint(step / power);
    return power * (digit == 1 ? 2 : digit == 2 ? 5 : 10);
  }

  static String text(double value) {
    return value >= 1000 && value % 1000 == 0
        ? String.format(Locale.ROOT, "%.0fk", value / 1000)
        : value >= 1 || value == 0
            ? String.format(Locale.ROOT, "%.0f", value)
            : String.format(Locale.ROOT, "%.3f", value).replaceAll("0+$", "");
  }
}
