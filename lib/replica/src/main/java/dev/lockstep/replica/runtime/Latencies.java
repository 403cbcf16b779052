package dev.lockstep.replica.runtime;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The histograms that tell a slow disk, link and service apart. Any thread. */
@NullMarked
public final class Latencies {
  /** From 0.1 ms to 13 s, each twice the last. */
  private static final Duration[] BUCKETS =
      IntStream.range(0, 18)
          .mapToObj(step -> Duration.ofNanos(100_000L << step))
          .toArray(Duration[]::new);

  private final CompositeMeterRegistry registry = new CompositeMeterRegistry();
  private volatile @Nullable Timer sync;
  private volatile @Nullable Timer execution;
  private final Map<Integer, Timer> roundTrips = new ConcurrentHashMap<>();

  void bindTo(MeterRegistry target, int[] replicas) {
    registry.add(target);
    sync = histogram("lockstep.log.sync", "Time of one sync of the log");
    execution = histogram("lockstep.execution", "Time in which the service executed one batch");
    IntStream.of(replicas).forEach(this::roundTrip);
  }

  private Timer histogram(String name, String description, String... tags) {
    return Timer.builder(name)
        .description(description)
        .tags(tags)
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }

  private Timer roundTrip(int peer) {
    return roundTrips.computeIfAbsent(
        peer,
        id ->
            histogram(
                "lockstep.peer.round.trip",
                "Time in which a peer answered a probe",
                "peer",
                id.toString()));
  }

  public void onSynced(long nanos) {
    record(sync, nanos);
  }

  public void onExecuted(long nanos) {
    record(execution, nanos);
  }

  public void onRoundTrip(int peer, long micros) {
    roundTrip(peer).record(micros, TimeUnit.MICROSECONDS);
  }

  private static void record(@Nullable Timer timer, long nanos) {
    if (timer != null) {
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }
  }
}
