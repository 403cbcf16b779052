package dev.lockstep.replica;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Shows a replica's meters in a registry of the application. The replica keeps a registry of its
 * own, so that its admin endpoint shows neither the application's meters nor the added tags.
 */
@NullMarked
final class MeterMirror {
  private final MeterRegistry target;
  private final Tags tags;
  private final List<Meter> added = new CopyOnWriteArrayList<>();

  MeterMirror(MeterRegistry target, String cluster, int replica) {
    this.target = target;
    tags = Tags.of("cluster", cluster, "replica", Integer.toString(replica));
  }

  /** Adds the meters of the source. Of a histogram it adds the count and the sum. */
  void addAll(MeterRegistry source) {
    for (Meter meter : source.getMeters()) {
      Meter.Id id = meter.getId();
      if (meter instanceof Gauge gauge) {
        added.add(
            Gauge.builder(id.getName(), gauge, Gauge::value)
                .description(id.getDescription())
                .tags(tags.and(id.getTags()))
                .register(target));
      } else if (meter instanceof Timer timer) {
        added.add(
            FunctionTimer.builder(
                    id.getName(),
                    timer,
                    Timer::count,
                    each -> each.totalTime(TimeUnit.SECONDS),
                    TimeUnit.SECONDS)
                .description(id.getDescription())
                .tags(tags.and(id.getTags()))
                .register(target));
      } else if (meter instanceof FunctionCounter counter) {
        added.add(
            FunctionCounter.builder(id.getName(), counter, FunctionCounter::count)
                .description(id.getDescription())
                .tags(tags.and(id.getTags()))
                .register(target));
      }
    }
  }

  /** Removes them, so that a replica that is started again can register its own. */
  void removeAll() {
    added.forEach(target::remove);
    added.clear();
  }
}
