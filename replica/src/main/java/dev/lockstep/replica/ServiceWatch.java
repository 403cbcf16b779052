package dev.lockstep.replica;

import dev.lockstep.storage.EffectDigest;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Connects the checks on a service's execution to its executor, its metrics and its warnings. */
@NullMarked
final class ServiceWatch {
  /** Empty without a disk, where nothing is executed again. */
  private final Optional<EffectCheck> check;

  private volatile long lastExecuted;

  /** Before the executor starts. */
  ServiceWatch(
      ServiceReplica.Builder given,
      VoteLog log,
      @Nullable StoredState stored,
      ServiceExecutor executor,
      Consumer<String> onFatal)
      throws IOException {
    check =
        log instanceof DiskLog disk
            ? Optional.of(
                new EffectCheck(
                    given.settings.id(),
                    disk.effects(),
                    given.service,
                    given.cluster.mode(),
                    given.acceptedCode,
                    onFatal))
            : Optional.empty();
    executor.observe(new EffectDigests(given.service, stored, this::onFinal));
  }

  private void onFinal(EffectDigest digest) {
    check.ifPresent(each -> each.check(digest));
    lastExecuted = digest.instance();
  }

  void bindTo(MeterRegistry registry) {
    Gauge.builder("lockstep.last.executed", () -> lastExecuted)
        .description("The last instance that the service has executed since the start")
        .register(registry);
    Gauge.builder(
            "lockstep.replay.differences", () -> check.map(EffectCheck::differences).orElse(0L))
        .description("Replayed instances that gave other effects under unchanged code")
        .register(registry);
  }

  /** Any thread. */
  Optional<String> warning() {
    return check.flatMap(EffectCheck::warning);
  }
}
