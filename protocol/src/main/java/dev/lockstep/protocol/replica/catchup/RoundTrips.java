package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how long a quorum takes to answer, while instances are slow (RULES 36). No leader is
 * involved, and f replicas cannot make it longer than the correct ones take.
 *
 * <p>The probe asks for a piece of a checkpoint that cannot exist. Replicas of every wire version
 * answer that with an empty piece of the same number.
 */
@NullMarked
public final class RoundTrips {
  /** The instance that a probe names is this plus the time at which it was sent. */
  private static final long FIRST_PROBE = 1L << 62;

  private static final int MAX_OPEN_PROBES = 32;

  private final int self;
  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final Window window;
  private final Timeouts timeouts;
  private final long periodMicros;

  /** The replicas that have answered, by the time at which the probe was sent. */
  private final TreeMap<Long, VoteSet> open = new TreeMap<>();

  private long nextMicros = Long.MIN_VALUE;

  /**
   * Creates the prober.
   *
   * @param periodMicros the least time between two probes
   */
  public RoundTrips(
      int self,
      ViewHistory views,
      Clock clock,
      Outbox out,
      Window window,
      Timeouts timeouts,
      long periodMicros) {
    this.self = self;
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.window = window;
    this.timeouts = timeouts;
    this.periodMicros = periodMicros;
  }

  /** Sends a probe if one is needed. To be called about once per period. */
  public void onTime() {
    long now = clock.now();
    if (now < nextMicros
        || !views.acting().byzantine()
        || !timeouts.needsRoundTrip(oldestLockMicros())) {
      return;
    }
    nextMicros = now + periodMicros;
    if (open.size() == MAX_OPEN_PROBES) {
      open.pollFirstEntry();
    }
    VoteSet answered = views.inForce().none();
    answered.add(self);
    open.put(now, answered);
    out.broadcast(new Message.FetchPiece(FIRST_PROBE + now, 0));
  }

  private long oldestLockMicros() {
    long oldest = 0;
    for (Slot slot : window.slots()) {
      if (slot.acceptedSince >= 0) {
        oldest = Math.max(oldest, clock.now() - slot.acceptedSince);
      }
    }
    return oldest;
  }

  /** Takes the piece if it answers a probe. */
  public void onPiece(int from, Message.Piece piece) {
    long sentAt = piece.instance() - FIRST_PROBE;
    VoteSet answered = open.get(sentAt);
    if (answered == null) {
      return;
    }
    answered.add(from);
    if (answered.isVoteQuorum()) {
      // Older probes were lost: a late answer to one would say nothing about the network.
      open.headMap(sentAt, true).clear();
      timeouts.onRoundTrip(clock.now() - sentAt);
    }
  }
}
