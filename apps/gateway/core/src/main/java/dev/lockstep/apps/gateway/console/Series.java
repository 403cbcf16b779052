package dev.lockstep.apps.gateway.console;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The figures of the last five minutes, for the plots. Each is the median of what the replicas
 * report. Not thread-safe.
 */
@NullMarked
final class Series {
  private static final long KEPT_MILLIS = 300_000;
  private static final String COMMANDS = "lockstep_delivered_requests_total";

  /** A figure that nobody reports is null. */
  record Sample(
      long time,
      @Nullable Long commandsPerSecond,
      Map<Integer, Long> lag,
      @Nullable Long stateBytes,
      @Nullable Long quotaBytes) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private Map<Integer, Report> before = Map.of();

  void update(Picture picture, Map<Integer, Report> reports) {
    List<Long> rates = new ArrayList<>();
    Map<Integer, Long> lag = new TreeMap<>();
    for (Picture.Replica replica : picture.replicas()) {
      Report now = reports.get(replica.id());
      Report last = before.get(replica.id());
      if (replica.says() != null) {
        lag.put(replica.id(), replica.says().lag());
      }
      if (now != null
          && last != null
          && last.metrics().containsKey(COMMANDS)
          && now.metrics().containsKey(COMMANDS)
          && now.nanos() != last.nanos()
          && now.metric(COMMANDS) >= last.metric(COMMANDS)) {
        rates.add(
            Math.round(
                (now.metric(COMMANDS) - last.metric(COMMANDS))
                    * 1e9
                    / (now.nanos() - last.nanos())));
      }
    }
    long time = System.currentTimeMillis();
    samples.add(
        new Sample(
            time,
            median(rates),
            lag,
            median(reports, "stateBytes"),
            median(reports, "quotaBytes")));
    samples.removeIf(sample -> sample.time < time - KEPT_MILLIS || sample.time > time);
    before = reports;
  }

  List<Sample> after(long time) {
    return samples.stream().filter(sample -> sample.time > time).toList();
  }

  private static @Nullable Long median(Map<Integer, Report> reports, String key) {
    return median(
        reports.values().stream()
            .map(report -> report.number(key))
            .filter(value -> value >= 0)
            .toList());
  }

  private static @Nullable Long median(List<Long> values) {
    return values.isEmpty() ? null : values.stream().sorted().toList().get((values.size() - 1) / 2);
  }
}
