package dev.lockstep.apps.gateway;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lets all callers of a slow probe share one run, and its result for a second. Thread-safe. */
@NullMarked
final class Shared<T> {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<CompletableFuture<T>> probe;
  private @Nullable CompletableFuture<T> last;
  private volatile long endedAt;

  Shared(Supplier<CompletableFuture<T>> probe) {
    this.probe = probe;
  }

  synchronized CompletableFuture<T> get() {
    if (last == null || (last.isDone() && System.nanoTime() - endedAt > FRESH_NANOS)) {
      last = probe.get().whenComplete((result, failure) -> endedAt = System.nanoTime());
    }
    return last;
  }
}
