package dev.lockstep.storage;

import java.security.SecureRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** The system's clocks and randomness, and a thread for each queue. */
@NullMarked
public class SystemEnvironment implements Environment {
  private final SecureRandom random = new SecureRandom();

  /** Makes the thread of a queue, which ends if a task throws. */
  protected Thread newThread(String name, Runnable work) {
    Thread thread = new Thread(work, "lockstep-" + name);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long wallMicros() {
    return System.currentTimeMillis() * 1000;
  }

  @Override
  public long randomLong() {
    return random.nextLong();
  }

  @Override
  public TaskQueue queue(String name) {
    return new QueueThread(work -> newThread(name, work));
  }

  @Override
  public boolean await(CompletableFuture<?> event, long nanos) throws InterruptedException {
    try {
      event.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | CancellationException failed) {
      return true;
    } catch (TimeoutException late) {
      return false;
    }
  }
}
