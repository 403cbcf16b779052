package dev.lockstep.benchmarks;

/**
 * One axis of a plot.
 *
 * @param label what is along it
 * @param logarithmic whether equal ratios are equally long; else it begins at zero
 * @deprecated use {@link dev.lockstep.report.Axis}
 */
@Deprecated
public record Axis(String label, boolean logarithmic) {}
