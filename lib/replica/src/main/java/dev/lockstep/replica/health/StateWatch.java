package dev.lockstep.replica.health;

import dev.lockstep.api.StateSize;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Publishes the size of the service's state, and warns when this replica's heap is too small. */
@NullMarked
final class StateWatch {
  /** A checkpoint can hold a second copy of the state, and the protocol needs room too. */
  private static final int HEAP_PER_STATE = 3;

  private final StateSize service;
  private final long heapBytes;
  private final Consumer<String> warn;
  private boolean warned;
  private boolean warnedOfNoQuota;

  StateWatch(StateSize service, long heapBytes, Consumer<String> warn) {
    this.service = service;
    this.heapBytes = heapBytes;
    this.warn = warn;
  }

  void bindTo(MeterRegistry registry) {
    Gauge.builder("lockstep.state.bytes", service, StateSize::stateBytes)
        .description("Size of the service's state, as it counts towards the quota")
        .register(registry);
    Gauge.builder("lockstep.state.quota.bytes", service, each -> each.quotaBytes().orElse(0))
        .description("Size above which the service refuses to grow; 0 if there is no quota")
        .register(registry);
  }

  /** Warns once if the state has begun to grow without a quota. One thread at a time. */
  void lookForQuota() {
    if (!warnedOfNoQuota && service.stateBytes() > 0 && service.quotaBytes().isEmpty()) {
      warnedOfNoQuota = true;
      warn.accept(
          "the state has no quota, so clients can fill the heap of all replicas; a quarter of this"
              + " heap is "
              + (heapBytes / 4 >> 20)
              + " MiB (lockstep quota DIR --help)");
    }
  }

  /** Warns once each time that the heap becomes too small. One thread at a time. */
  void look() {
    OptionalLong quota = service.quotaBytes();
    long size = service.stateBytes();
    boolean tooLarge = Math.max(size, quota.orElse(0)) > heapBytes / HEAP_PER_STATE;
    if (tooLarge && !warned) {
      warn.accept(
          "the state has "
              + (size >> 20)
              + " MiB and "
              + (quota.isPresent()
                  ? "a quota of " + (quota.getAsLong() >> 20) + " MiB"
                  : "no quota")
              + ", but a heap of "
              + (heapBytes >> 20)
              + " MiB safely holds only "
              + (heapBytes / HEAP_PER_STATE >> 20)
              + " MiB: raise -Xmx, or limit the state (lockstep quota DIR --help)");
    }
    warned = tooLarge;
  }
}
