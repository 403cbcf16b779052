package dev.lockstep.benchmarks.scenario;

import dev.lockstep.api.Invoker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Pauses clients for a replica that is slow to come back. The clients use all the processor time
 * that they get, so on a busy machine a new JVM beside them may never catch up.
 */
@NullMarked
final class PausableLoad {
  private static final Duration UNDER_LOAD = Duration.ofSeconds(30);
  private static final Duration WITHOUT_LOAD = Duration.ofSeconds(60);

  private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

  /** A wait for a replica. */
  interface Wait {
    boolean endsWithin(Duration limit) throws InterruptedException;
  }

  /** Waits under load, and then, if needed, with the clients paused. False if neither suffices. */
  boolean await(Wait wait, Runnable onPause) throws InterruptedException {
    if (wait.endsWithin(UNDER_LOAD)) {
      return true;
    }
    resumed = new CompletableFuture<>();
    try {
      onPause.run();
      return wait.endsWithin(WITHOUT_LOAD);
    } finally {
      resumed.complete(true);
    }
  }

  /** A client that starts no call during a pause. */
  Invoker wrap(Invoker client) {
    return new Invoker() {
      @Override
      public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
        return resumed.thenCompose(ignored -> client.invokeOrderedAsync(operation));
      }

      @Override
      public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
        return resumed.thenCompose(ignored -> client.invokeUnorderedAsync(operation));
      }

      @Override
      public byte[] invokeOrdered(byte[] operation) {
        resumed.join();
        return client.invokeOrdered(operation);
      }

      @Override
      public byte[] invokeUnordered(byte[] operation) {
        resumed.join();
        return client.invokeUnordered(operation);
      }
    };
  }
}
