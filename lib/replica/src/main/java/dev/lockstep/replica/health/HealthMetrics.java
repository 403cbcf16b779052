package dev.lockstep.replica.health;

import dev.lockstep.replica.Condition;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.replica.ReplicaStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Publishes a replica's conditions. The gauges of one scrape share one look at the replica. */
@NullMarked
final class HealthMetrics {
  private static final long SHARED_NANOS = 200_000_000;

  private record Look(ReplicaStatus status, int spare, long endedAt) {}

  private final StatusReport report;
  private final LongSupplier clock;
  private @Nullable Look last;

  HealthMetrics(StatusReport report, LongSupplier clock) {
    this.clock = clock;
    this.report = report;
  }

  void bindTo(MeterRegistry registry, Health health) {
    for (Code code : Code.values()) {
      Gauge.builder(
              "lockstep.condition",
              () ->
                  look().status.conditions().stream().anyMatch(each -> each.code() == code) ? 1 : 0)
          .description("1 while the replica has this condition")
          .tags("code", Condition.label(code), "level", Condition.label(code.severity()))
          .register(registry);
    }
    Gauge.builder("lockstep.ready", () -> look().status.isHealthy() ? 1 : 0)
        .description("1 while the replica is ready")
        .register(registry);
    Gauge.builder("lockstep.spare.members", () -> look().spare)
        .description("How many more members may stop; -1 without a quorum")
        .register(registry);
    Gauge.builder("lockstep.log.unsynced.seconds", health::unsyncedSeconds)
        .description("How long the oldest write has waited for the disk")
        .register(registry);
  }

  private synchronized Look look() {
    if (last == null || clock.getAsLong() - last.endedAt > SHARED_NANOS) {
      ReplicaStatus status = report.ask();
      int spare = status.isLive() ? report.group().spare(Health.counts(status.conditions())) : -1;
      last = new Look(status, spare, clock.getAsLong());
    }
    return last;
  }
}
