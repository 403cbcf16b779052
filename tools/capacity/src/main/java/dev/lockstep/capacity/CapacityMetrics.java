package dev.lockstep.capacity;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/** Publishes capacities, under the same names in every program. Only this needs Micrometer. */
@NullMarked
public final class CapacityMetrics {
  private CapacityMetrics() {}

  public static void publish(Collection<Capacity> capacities, MeterRegistry meters) {
    for (Capacity each : capacities) {
      Tags tags = Tags.of("limit", each.name());
      Gauge.builder("lockstep_capacity_size", each::limit).tags(tags).register(meters);
      Gauge.builder("lockstep_capacity_used", each::used).tags(tags).register(meters);
      FunctionCounter.builder("lockstep_capacity_refusals_total", each, Capacity::refusals)
          .tags(tags)
          .register(meters);
    }
  }
}
