package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;

/** Whoever needs state or decisions gets them drop by drop, each just before the next question. */
public final class Dripping extends Behaviour {
  /** What is not wanted any more by then need not be sent. */
  private static final long MOST_WAITING = 2_000 * MILLIS;

  private long next;

  public Dripping() {
    super("dripping");
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    boolean drips =
        message instanceof Message.Piece
            || message instanceof Message.ManifestOf
            || message instanceof Message.Decision
            || message instanceof Message.Fetched;
    if (!drips) {
      context.send(to, message);
      return;
    }
    long now = context.nowMicros();
    // Another pace every other second: one of them is just what the asker puts up with.
    next = Math.max(now, next) + (MILLIS << pick(7, now / (2_000 * MILLIS)));
    if (next < now + MOST_WAITING) {
      context.sendLater(next - now, to, message);
    }
  }
}
