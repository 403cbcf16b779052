package dev.lockstep.replica.clients;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reports a client loop that does not get to its sockets, while that lasts (RULES 65). The requests
 * that wait there tell of their delay only afterwards, when their clients have been blamed.
 */
@NullMarked
public final class LoopLag {
  /** A quarter of the base timeout, after which a request counts as missing. */
  public static final int PERIOD_MILLIS = 100;

  private final Executor loop;
  private final LongSupplier clock;
  private final LongConsumer lag;
  private volatile boolean isAnswered = true;
  private long askedAt;

  /** The clock and the lag are in nanoseconds. */
  public LoopLag(Executor loop, LongSupplier clock, LongConsumer lag) {
    this.loop = loop;
    this.clock = clock;
    this.lag = lag;
  }

  /** Due once in each period, on another loop. */
  public void look() {
    if (isAnswered) {
      isAnswered = false;
      askedAt = clock.getAsLong();
      try {
        loop.execute(() -> isAnswered = true);
      } catch (RejectedExecutionException ended) {
        isAnswered = true; // the replica is closing
      }
    } else {
      lag.accept(clock.getAsLong() - askedAt);
    }
  }
}
