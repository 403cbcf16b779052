package dev.lockstep.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Bounds the calls in flight of one load generator, and counts their outcomes. */
@NullMarked
public final class CallWindow {
  private final int size;
  private final Function<String, RuntimeException> failures;
  private final Semaphore room;
  private final AtomicLong completed = new AtomicLong();
  private volatile @Nullable Throwable failure;

  /**
   * A window for so many calls.
   *
   * @param failures makes what {@link #drain} throws from a message
   */
  public CallWindow(int size, Function<String, RuntimeException> failures) {
    this.size = size;
    this.failures = failures;
    room = new Semaphore(size);
  }

  /** Waits for room, and makes the call. */
  public void call(Supplier<CompletableFuture<?>> call) throws InterruptedException {
    room.acquire();
    start(call);
  }

  /** Makes the call if there is room. */
  public void offer(Supplier<CompletableFuture<?>> call) {
    if (room.tryAcquire()) {
      start(call);
    }
  }

  private void start(Supplier<CompletableFuture<?>> call) {
    call.get()
        .whenComplete((result, failed) -> {
          if (failed == null) {
            completed.incrementAndGet();
          } else {
            failure = failed;
          }
          room.release();
        });
  }

  public long completed() {
    return completed.get();
  }

  /** Waits for all calls. One failed call voids the measurement. */
  public void drain() throws InterruptedException {
    room.acquire(size);
    room.release(size);
    Throwable failed = failure;
    if (failed != null) {
      throw failures.apply("A call failed: " + failed.getMessage());
    }
  }
}
