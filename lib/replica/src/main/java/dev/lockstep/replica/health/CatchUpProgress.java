package dev.lockstep.replica.health;

import dev.lockstep.replica.checkpoints.TransferProgress;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Reports how a replica catches up from the logs of others; {@link TransferProgress} reports a
 * state transfer. One thread at a time.
 */
@NullMarked
final class CatchUpProgress {
  /** A healthy replica under load is behind by a few windows of instances at most. */
  private static final long MIN_LAG = 64;

  private final Consumer<String> report;
  private boolean catchingUp;
  private long lastDelivered;
  private long lastNanos;

  CatchUpProgress(long delivered, long nowNanos, Consumer<String> report) {
    this.report = report;
    lastDelivered = delivered;
    lastNanos = nowNanos;
  }

  /** Called every few seconds. Reports one line each time while the replica is behind. */
  void look(long delivered, long lag, boolean transferring, long nowNanos) {
    if (lag >= MIN_LAG && !transferring) {
      catchingUp = true;
      report.accept(
          "catching up from the logs of others: instance "
              + delivered
              + " of "
              + (delivered + lag)
              + ", "
              + Math.round((delivered - lastDelivered) * 1e9 / Math.max(1, nowNanos - lastNanos))
              + " instances/s");
    } else if (catchingUp && !transferring) {
      catchingUp = false;
      report.accept("caught up at instance " + delivered);
    }
    lastDelivered = delivered;
    lastNanos = nowNanos;
  }
}
