package dev.lockstep.replica.repair;

import dev.lockstep.replica.log.StorageDamage;
import dev.lockstep.storage.CheckpointRepair;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.Scrub;
import dev.lockstep.storage.TaskQueue;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all of a replica's stored data again and again, slowly, so that damage is found while
 * others have good copies.
 */
@NullMarked
final class Scrubber implements Scrub {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  private static final long BYTES_PER_SECOND = 2 << 20;
  private static final long STEP_BYTES = 1 << 20;
  private static final long RETRY_MILLIS = 10_000;

  /** So many times that long between two passes. */
  private static final int RESTS = 6;

  /** Tests and {@code lockstep torture} make it this many times as fast. */
  private final int speed = Math.max(1, Integer.getInteger("lockstep.scrub-speed", 1));

  /** One pass over a kind of data. */
  interface Check {
    void run(Scrub scrub) throws IOException;
  }

  private final int self;
  private final List<Check> checks;
  private final CheckpointRepair pieces;
  private final StorageDamage damage;
  private final Environment environment;
  private final CompletableFuture<Void> ended;
  private final AtomicLong passes = new AtomicLong();
  private long unpaidBytes;
  private long sinceRetry;

  /** It runs until the replica has ended. An interrupt would close the log's files. */
  Scrubber(
      int self,
      List<Check> checks,
      CheckpointRepair pieces,
      StorageDamage damage,
      Environment environment,
      CompletableFuture<Void> ended,
      MeterRegistry registry) {
    this.self = self;
    this.checks = checks;
    this.pieces = pieces;
    this.damage = damage;
    this.environment = environment;
    this.ended = ended;
    FunctionCounter.builder("lockstep.storage.checks", passes, AtomicLong::get)
        .description("Completed checks of all stored data")
        .register(registry);
  }

  /** Adds its passes to this queue, in which they block. */
  void begin(TaskQueue thread) {
    rest(thread, 0);
  }

  private void rest(TaskQueue thread, long rests) {
    thread.schedule(
        () -> {
          attempt(scrub -> pieces.retry());
          if (rests % RESTS == 0) {
            boolean isComplete = true;
            for (Check check : checks) {
              isComplete &= attempt(check);
            }
            passes.addAndGet(isComplete ? 1 : 0);
          }
          rest(thread, rests + 1);
        },
        TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS / speed));
  }

  private boolean attempt(Check check) {
    try {
      if (!ended.isDone()) {
        check.run(this);
      }
      return true;
    } catch (IOException e) {
      if (!ended.isDone()) {
        LOG.warn("replica {}: the check of its stored data failed: {}", self, e.toString());
      }
      return false;
    }
  }

  @Override
  public void pause(long bytes) throws IOException {
    unpaidBytes += bytes;
    if (unpaidBytes >= STEP_BYTES || ended.isDone()) {
      long millis = 1000 * unpaidBytes / BYTES_PER_SECOND;
      unpaidBytes = 0;
      rest(millis);
    }
  }

  private void rest(long millis) throws IOException {
    try {
      if (environment.await(ended, TimeUnit.MILLISECONDS.toNanos(millis / speed))) {
        throw new InterruptedIOException("the replica is closed");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("it was interrupted", e);
    }
    sinceRetry += millis;
    if (sinceRetry >= RETRY_MILLIS) {
      sinceRetry = 0;
      pieces.retry();
    }
  }

  @Override
  public void onDamage(Path file, BooleanSupplier persists) {
    damage.onFile(file, persists);
  }
}
