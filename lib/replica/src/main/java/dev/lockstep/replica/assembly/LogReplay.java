package dev.lockstep.replica.assembly;

import dev.lockstep.protocol.record.Record;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.runtime.StepLog;
import dev.lockstep.replica.runtime.StopSwitch;
import dev.lockstep.storage.Environment;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes again what was decided after the checkpoint, before the replica talks to anybody. A log
 * may be larger than the memory, so one part is read while the one before is executed. On the
 * thread that starts the replica.
 */
final class LogReplay {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);
  private static final int PART_INSTANCES = 32;
  private static final int PART_BYTES = 4 << 20;
  private static final long LOOK_MILLIS = 100;

  private final int self;
  private final VoteLog log;
  private final StopSwitch failStop;
  private final Environment environment;

  LogReplay(int self, VoteLog log, StopSwitch failStop, Environment environment) {
    this.environment = environment;
    this.self = self;
    this.log = log;
    this.failStop = failStop;
  }

  /**
   * Returns when all are executed.
   *
   * @param covered the instance of the checkpoint, or 0
   * @param core takes decisions, and what is to be run for each when it is executed
   * @throws IOException if the log cannot be read, or the replica stops meanwhile
   */
  void run(long covered, BiConsumer<List<Record.Decided>, Runnable> core)
      throws IOException, InterruptedException {
    long last = log.readableUpTo(covered);
    StepLog replayed =
        new StepLog(
            environment::nanoTime,
            done ->
                LOG.info(
                    "replica {} instance {}: replaying its log up to {}, {} of {} decisions",
                    self,
                    covered + done,
                    last,
                    done,
                    last - covered));
    CompletableFuture<Void> underWay = CompletableFuture.completedFuture(null);
    for (long next = covered + 1; next <= last; ) {
      List<Record.Decided> part = readPart(log, next, last);
      await(underWay);
      CompletableFuture<Void> executed = new CompletableFuture<>();
      AtomicInteger left = new AtomicInteger(part.size());
      core.accept(
          part,
          () -> {
            replayed.add(1);
            if (left.decrementAndGet() == 0) {
              executed.complete(null);
            }
          });
      underWay = executed;
      next += part.size();
    }
    await(underWay);
  }

  /** At least one decision, and no more than fit in memory. */
  static List<Record.Decided> readPart(VoteLog log, long next, long last) throws IOException {
    List<Record.Decided> part =
        log.read(next, Math.min(last, next + PART_INSTANCES - 1), PART_BYTES);
    if (part.isEmpty()) {
      throw new IOException(
          "decision " + next + " cannot be read from the log; run 'lockstep log verify'");
    }
    return part;
  }

  private void await(CompletableFuture<Void> executed) throws IOException, InterruptedException {
    while (!environment.await(executed, TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS))) {
      if (failStop.hasStopped()) {
        throw new IOException("its log cannot be replayed: " + failStop.reasonOrNull());
      }
    }
  }
}
