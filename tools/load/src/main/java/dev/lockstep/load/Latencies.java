package dev.lockstep.load;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The latencies of a load, in nanoseconds. Any thread records; one thread takes the figures. */
@NullMarked
public final class Latencies {
  /** A latency is known to one part in a thousand. */
  private static final int DIGITS = 3;

  private final Recorder recorder = new Recorder(DIGITS);
  private @Nullable Histogram recycled;

  /** An empty histogram, to which those of {@link #take} can be added. */
  public static Histogram histogram() {
    return new Histogram(DIGITS);
  }

  /** A percentile in milliseconds, or NaN if nothing was recorded. */
  public static double millis(Histogram nanos, double percentile) {
    return nanos.getTotalCount() == 0 ? Double.NaN : nanos.getValueAtPercentile(percentile) / 1e6;
  }

  public void record(long nanos) {
    recorder.recordValue(Math.max(0, nanos));
  }

  /** What was recorded since the last call. It is valid until the next one. */
  public Histogram take() {
    recycled = recorder.getIntervalHistogram(recycled);
    return recycled;
  }
}
