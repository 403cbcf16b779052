package dev.lockstep.replica.runtime;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Shows a replica's meters in a registry of the application. The replica keeps a registry of its
 * own, so that its admin endpoint shows neither the application's meters nor the added tags.
 */
@NullMarked
public final class MeterMirror {
  private final MeterRegistry target;
  private final Tags tags;

  /** The copies, by the id of the original. */
  private final Map<Meter.Id, Meter> added = new HashMap<>();

  private boolean ended;

  public MeterMirror(MeterRegistry target, String cluster, int replica) {
    this.target = target;
    tags = Tags.of("cluster", cluster, "replica", Integer.toString(replica));
  }

  /** Adds the meters of the source, and follows it until {@link #removeAll}. */
  public void addAll(MeterRegistry source) {
    source.config().onMeterAdded(this::add).onMeterRemoved(this::remove);
    source.getMeters().forEach(this::add);
  }

  private synchronized void add(Meter meter) {
    // The application may bind the meters of the process itself.
    if (!ended && meter.getId().getName().startsWith("lockstep.")) {
      added.computeIfAbsent(meter.getId(), id -> registerCopy(meter));
    }
  }

  /** Of a histogram it adds the count and the sum. */
  private @Nullable Meter registerCopy(Meter meter) {
    Meter.Id id = meter.getId();
    if (meter instanceof Gauge gauge) {
      return Gauge.builder(id.getName(), gauge, Gauge::value)
          .description(id.getDescription())
          .tags(tags.and(id.getTags()))
          .register(target);
    } else if (meter instanceof Timer timer) {
      return FunctionTimer.builder(
              id.getName(),
              timer,
              Timer::count,
              each -> each.totalTime(TimeUnit.SECONDS),
              TimeUnit.SECONDS)
          .description(id.getDescription())
          .tags(tags.and(id.getTags()))
          .register(target);
    } else if (id.getType() == Meter.Type.COUNTER) {
      return FunctionCounter.builder(
              id.getName(), meter, each -> each.measure().iterator().next().getValue())
          .description(id.getDescription())
          .tags(tags.and(id.getTags()))
          .register(target);
    }
    return null;
  }

  private synchronized void remove(Meter meter) {
    Meter copy = added.remove(meter.getId());
    if (copy != null) {
      target.remove(copy);
    }
  }

  /** Removes them, so that a replica that is started again can register its own. */
  public synchronized void removeAll() {
    ended = true;
    added.values().forEach(target::remove);
    added.clear();
  }
}
