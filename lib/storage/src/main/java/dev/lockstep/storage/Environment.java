package dev.lockstep.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Where a replica gets time, threads and chance. Its files come with their {@link
 * java.nio.file.Path}. The simulator replaces all of these, so that the same code runs there on
 * virtual time.
 */
@NullMarked
public interface Environment {
  /** For tools that use storage without a replica. Its threads are daemons. */
  Environment SYSTEM = new SystemEnvironment();

  /** As a limit for {@link #await}. */
  long FOREVER = Long.MAX_VALUE;

  /** The monotonic clock. */
  long nanoTime();

  /** The wall clock, in microseconds since 1970. */
  long wallMicros();

  /** A number that nobody else can predict. */
  long randomLong();

  /** Makes a queue. Its name is that of its job. */
  TaskQueue queue(String name);

  /** Blocks until the event is done, in whichever way. Returns false if the limit came first. */
  boolean await(CompletableFuture<?> event, long nanos) throws InterruptedException;

  /** Blocks until the event is done. An interrupt is kept for the caller. */
  default void join(CompletableFuture<?> event) {
    boolean wasInterrupted = false;
    while (!event.isDone()) {
      try {
        await(event, FOREVER);
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Blocks for so long, or until an interrupt, which is kept for the caller. */
  default void sleep(long millis) {
    try {
      await(new CompletableFuture<Void>(), TimeUnit.MILLISECONDS.toNanos(millis));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
