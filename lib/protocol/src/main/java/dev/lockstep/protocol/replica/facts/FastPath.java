package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Where this replica takes the fast path (RULES 66), and which ACCEPTs it has deferred there.
 *
 * <p>The path is tried anew with each <i>period</i> of instances. Periods follow from the instance
 * numbers, because one member that defers nothing makes the others stop too.
 */
@NullMarked
public final class FastPath {
  /** The instances of a period. A faulty member can waste one wait in each. */
  public static final int PERIOD = 32;

  /** With a smaller window, the next proposal would wait for the deferred ACCEPTs. */
  private static final int LEAST_WINDOW = 4;

  /** The longest wait of an ACCEPT, in microseconds. */
  public static final long LONGEST_WAIT = 10_000;

  /** Rounds over which the usual one is a mean, roughly. */
  private static final int ROUND_MEMORY = 16;

  /**
   * An ACCEPT that waits.
   *
   * @param since when its quorum of WRITEs was complete, in microseconds
   */
  public record Deferred(Slot slot, long regency, Digest digest, long since) {}

  private final ViewHistory views;
  private final DecisionLog log;
  private final Voice voice;
  private final Distances distances;
  private final boolean arePeersAuthenticated;
  private final TreeMap<Long, Deferred> deferred = new TreeMap<>();
  private long round;
  private long pausedUpTo;
  private long lastUnanimous = -PERIOD;

  public FastPath(
      ViewHistory views,
      DecisionLog log,
      Voice voice,
      Distances distances,
      boolean arePeersAuthenticated) {
    this.views = views;
    this.log = log;
    this.voice = voice;
    this.distances = distances;
    this.arePeersAuthenticated = arePeersAuthenticated;
  }

  /** Whether the slot's value may be applied before it has a certificate. */
  public boolean isOpen(Slot slot) {
    View view = slot.view;
    return arePeersAuthenticated
        && view.hasFastPath()
        && view.id() == views.newest().id()
        && views.isCertified(view.id())
        && log.last() >= view.firstInstance()
        && voice.mode() == Voice.Mode.FULL
        && distances.areAllNear();
  }

  /** Whether the slot's ACCEPT would be deferred now. */
  public boolean defers(Slot slot) {
    return slot.instance > pausedUpTo
        && slot.instance - lastUnanimous <= PERIOD
        && slot.view.window() >= LEAST_WINDOW
        && isOpen(slot);
  }

  /** So many microseconds have passed from this replica's vote to a quorum of WRITEs. */
  public void onWriteRound(long micros) {
    round += (Math.min(micros, LONGEST_WAIT) - round) / ROUND_MEMORY;
  }

  /**
   * How long the last WRITE is awaited, in microseconds: about as long as the ACCEPTs would take.
   * Their own time is no measure, because a faulty member could raise it by making others wait.
   */
  public long patience() {
    return round;
  }

  /** Every member has written the same value at the instance. */
  public void onUnanimous(long instance) {
    lastUnanimous = instance;
  }

  /** No further ACCEPT is deferred up to the end of this instance's period. */
  public void pause(long instance) {
    pausedUpTo = Math.max(pausedUpTo, Math.ceilDiv(instance, PERIOD) * PERIOD);
  }

  /** The last instance of the last pause. */
  public long pausedUpTo() {
    return pausedUpTo;
  }

  /** By instance. Whoever ends the wait of an ACCEPT removes it. */
  public NavigableMap<Long, Deferred> deferred() {
    return deferred;
  }
}
