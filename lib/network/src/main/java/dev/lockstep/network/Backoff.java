package dev.lockstep.network;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * The pauses between one dialer's attempts. They double up to a bound, and start again once a
 * connection has lasted. Not thread-safe, and not part of the API.
 *
 * <p>An attempt costs a replica that is down nothing, so the bound is short. But a replica that
 * takes connections and does not serve them has too many. For a client, each such attempt after the
 * first doubles the bound, up to three times.
 */
@NullMarked
public final class Backoff {
  private static final int MOST_DOUBLINGS = 20;
  private static final int MOST_DOUBLINGS_OF_BOUND = 3;
  private static final int QUIET_MILLIS = 30_000;

  private final NetworkLimits limits;
  private final boolean givesWay;

  private int failures;
  private int turnedAway;

  /**
   * @param givesWay whether the bound grows, as it does for clients
   */
  public Backoff(NetworkLimits limits, boolean givesWay) {
    this.limits = limits;
    this.givesWay = givesWay;
  }

  /** Attempts since a connection has lasted. */
  int failures() {
    return failures;
  }

  /** A connection that was in use has ended after so long. */
  public void onEnded(long lastedMillis) {
    if (lastedMillis > limits.redialMostMillis()) {
      failures = 0;
      turnedAway = 0;
    }
  }

  /** TCP was connected, but the replica has not answered, or had no room. */
  public void onTurnedAway() {
    turnedAway = givesWay ? Math.min(turnedAway + 1, MOST_DOUBLINGS_OF_BOUND + 1) : 0;
  }

  /** Nobody listens, so the crowd that was there is gone. */
  void onNobodyThere() {
    turnedAway = 0;
  }

  /**
   * The next pause, in microseconds. It is drawn between half and all of its length, so that those
   * who lost the same replica do not return as one.
   *
   * @param isQuiet whether nobody expects the replica to answer
   */
  public long nextMicros(RandomGenerator random, boolean isQuiet) {
    long bound =
        isQuiet ? QUIET_MILLIS : (long) limits.redialMostMillis() << Math.max(0, turnedAway - 1);
    long most = Math.min(bound, (long) limits.redialMillis() << Math.min(failures, MOST_DOUBLINGS));
    failures++;
    return random.nextLong(most * 500, most * 1000 + 1);
  }
}
