package dev.lockstep.replica;

import dev.lockstep.storage.CheckpointReader;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;

/**
 * Logs every few seconds how far a long step is. Commands that wait for the replica read the "N of
 * M" in these lines. One thread at a time.
 */
@NullMarked
final class StepLog {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LongConsumer line;
  private long loggedAt = System.nanoTime();
  private long done;

  /** The line takes how much is done. */
  StepLog(LongConsumer line) {
    this.line = line;
  }

  void add(long more) {
    done += more;
    if (System.nanoTime() - loggedAt > PERIOD_NANOS) {
      loggedAt = System.nanoTime();
      line.accept(done);
    }
  }

  /** The content of a checkpoint, for a service that may take long to load it. */
  static InputStream content(CheckpointReader checkpoint, Logger log) {
    StepLog loaded =
        new StepLog(
            pieces ->
                log.info(
                    "loading the checkpoint at instance {}: piece {} of {}",
                    checkpoint.manifest().instance(),
                    pieces,
                    checkpoint.manifest().pieces().size()));
    return checkpoint.content(() -> loaded.add(1));
  }
}
