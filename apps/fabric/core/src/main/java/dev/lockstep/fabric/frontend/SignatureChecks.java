package dev.lockstep.fabric.frontend;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Verifies signatures on all threads of an executor and reports the results in the order of the
 * calls, so that the envelopes of a stream keep their order. Thread-safe.
 */
final class SignatureChecks {
  private final Executor executor;

  /** Guarded by itself, as is what follows. */
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();

  private boolean reporting;

  private record Waiting(CompletableFuture<Boolean> checked, CompletableFuture<Boolean> reported) {}

  SignatureChecks(Executor executor) {
    this.executor = executor;
  }

  /**
   * Runs a check, and then the next step with its result. The steps run one at a time, in order.
   *
   * @param check counts as false if it throws
   */
  <T> CompletableFuture<T> check(
      BooleanSupplier check, Function<Boolean, CompletableFuture<T>> step) {
    Waiting waiting = new Waiting(new CompletableFuture<>(), new CompletableFuture<>());
    CompletableFuture<T> result = waiting.reported.thenCompose(step);
    synchronized (queue) {
      queue.add(waiting);
    }
    executor.execute(() -> {
      try {
        waiting.checked.complete(check.getAsBoolean());
      } finally {
        waiting.checked.complete(false);
        report();
      }
    });
    return result;
  }

  private void report() {
    synchronized (queue) {
      if (reporting) {
        return;
      }
      reporting = true;
    }
    while (true) {
      Waiting first;
      synchronized (queue) {
        first = queue.peek();
        if (first == null || !first.checked.isDone()) {
          reporting = false;
          return;
        }
        queue.remove();
      }
      first.reported.complete(first.checked.join());
    }
  }
}
