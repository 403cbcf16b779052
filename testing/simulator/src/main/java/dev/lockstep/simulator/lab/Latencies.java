package dev.lockstep.simulator.lab;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The latencies of one client's calls, in milliseconds. All are 0 if it made no call.
 *
 * @param p90 the 90th percentile
 */
@NullMarked
public record Latencies(int calls, double median, double p90, double mean) {
  static Latencies of(List<Long> micros) {
    long[] sorted = micros.stream().mapToLong(Long::longValue).sorted().toArray();
    int count = sorted.length;
    if (count == 0) {
      return new Latencies(0, 0, 0, 0);
    }
    return new Latencies(
        count,
        sorted[(count - 1) / 2] / 1e3,
        sorted[(9 * count - 1) / 10] / 1e3,
        Arrays.stream(sorted).sum() / 1e3 / count);
  }
}
