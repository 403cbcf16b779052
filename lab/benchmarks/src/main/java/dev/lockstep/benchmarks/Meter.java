package dev.lockstep.benchmarks;

import dev.lockstep.api.InvocationException;
import dev.lockstep.load.Latencies;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;

/** What the calls of a load came to. Any thread records; one thread takes what was recorded. */
public final class Meter {
  private final Latencies latencies = new Latencies();
  private final Map<String, LongAdder> failures = new ConcurrentHashMap<>();

  /** With nothing recorded. */
  public Meter() {}

  /** A histogram of latencies in nanoseconds. */
  public static Histogram histogram() {
    return Latencies.histogram();
  }

  void done(long nanos) {
    latencies.record(nanos);
  }

  void failed(String why) {
    failures.computeIfAbsent(why, any -> new LongAdder()).increment();
  }

  /** By what is known of the operation. */
  void failed(Throwable failure) {
    failed(
        failure instanceof InvocationException invocation
            ? invocation.outcome().name().toLowerCase(Locale.ROOT)
            : failure.getClass().getSimpleName());
  }

  /** The latencies since the last time; valid until the next time. */
  public Histogram take() {
    return latencies.take();
  }

  /** How many calls have failed so far, by reason. */
  public Map<String, Long> failures() {
    Map<String, Long> now = new TreeMap<>();
    failures.forEach((why, count) -> now.put(why, count.sum()));
    return now;
  }
}
