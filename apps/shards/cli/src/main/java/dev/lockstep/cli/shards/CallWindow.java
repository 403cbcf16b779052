package dev.lockstep.cli.shards;

import dev.lockstep.cli.CommandFailure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Bounds the calls in flight of one load generator, and counts their outcomes. */
@NullMarked
final class CallWindow {
  private final int size;
  private final Semaphore room;
  private final AtomicLong completed = new AtomicLong();
  private volatile @Nullable Throwable failure;

  CallWindow(int size) {
    this.size = size;
    room = new Semaphore(size);
  }

  /** Waits for room, and makes the call. */
  void call(Supplier<CompletableFuture<?>> call) throws InterruptedException {
    room.acquire();
    start(call);
  }

  /** Makes the call if there is room. */
  void offer(Supplier<CompletableFuture<?>> call) {
    if (room.tryAcquire()) {
      start(call);
    }
  }

  private void start(Supplier<CompletableFuture<?>> call) {
    call.get()
        .whenComplete(
            (result, failed) -> {
              if (failed == null) {
                completed.incrementAndGet();
              } else {
                failure = failed;
              }
              room.release();
            });
  }

  long completed() {
    return completed.get();
  }

  /** Waits for all calls. One failed call voids the measurement. */
  void drain() throws InterruptedException {
    room.acquire(size);
    room.release(size);
    Throwable failed = failure;
    if (failed != null) {
      throw new CommandFailure("A call failed: " + failed.getMessage());
    }
  }
}
