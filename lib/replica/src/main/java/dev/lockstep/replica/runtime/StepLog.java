package dev.lockstep.replica.runtime;

import dev.lockstep.storage.CheckpointReader;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;

/**
 * Logs every few seconds how far a long step is. Commands that wait for the replica read the "N of
 * M" in these lines. One thread at a time.
 */
@NullMarked
public final class StepLog {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongConsumer line;
  private final LongSupplier clock;
  private long loggedAt;
  private long done;

  /** The line takes how much is done. */
  public StepLog(LongSupplier clock, LongConsumer line) {
    this.clock = clock;
    loggedAt = clock.getAsLong();
    this.line = line;
  }

  public void add(long more) {
    done += more;
    if (clock.getAsLong() - loggedAt > PERIOD_NANOS) {
      loggedAt = clock.getAsLong();
      line.accept(done);
    }
  }

  /** The content of a checkpoint, for a service that may take long to load it. */
  public static InputStream content(CheckpointReader checkpoint, Logger log, LongSupplier clock) {
    StepLog loaded =
        new StepLog(
            clock,
            pieces ->
                log.info(
                    "loading the checkpoint at instance {}: piece {} of {}",
                    checkpoint.manifest().instance(),
                    pieces,
                    checkpoint.manifest().pieces().size()));
    return checkpoint.content(() -> loaded.add(1));
  }
}
