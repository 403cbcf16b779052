package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.facts.RequestCarrier;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.replica.requests.RequestPool;
import java.util.List;
import java.util.Set;

/**
 * A leader does not wait for a greylisted client to give its signed requests to the others: they
 * prove themselves, so it does that itself (RULES 13). But only when an instance is stuck. On busy
 * machines correct clients are late too, and copies of what is on its way make them later.
 */
public final class LateBodies {
  /** First votes that take so many times as long as second ones usually do are stuck. */
  static final int ROUNDS = 8;

  private final Clock clock;
  private final Window window;
  private final Timeouts timeouts;
  private final RequestPool pool;
  private final RequestCarrier carrier;

  public LateBodies(
      Clock clock, Window window, Timeouts timeouts, RequestPool pool, RequestCarrier carrier) {
    this.clock = clock;
    this.window = window;
    this.timeouts = timeouts;
    this.pool = pool;
    this.carrier = carrier;
  }

  /** When {@link #onTime} has something to give, in microseconds. */
  public long nextDeadline() {
    long next = Timers.NEVER;
    if (pool.greylisting().hasGreylisted()) {
      for (Slot slot : window.slots()) {
        next = Math.min(next, due(slot));
      }
    }
    return next;
  }

  private long due(Slot slot) {
    return slot.proposal == null
            || slot.proposal.owed.isEmpty()
            || slot.quorumSince >= slot.proposal.since
        ? Timers.NEVER
        : slot.proposal.since + ROUNDS * timeouts.usualRound();
  }

  /** Gives members what they have said to be late. */
  public void onTime() {
    for (Slot slot : window.slots()) {
      if (due(slot) <= clock.now()) {
        slot.proposal.owed.forEach(this::give);
        slot.proposal.owed.clear();
      }
    }
  }

  private void give(int member, Set<Digest> digests) {
    List<Request> known =
        digests.stream().filter(pool::isKnownAuthentic).map(pool::bodyOrNull).toList();
    carrier.answer(member, known, Message.Forwarded::new);
  }
}
