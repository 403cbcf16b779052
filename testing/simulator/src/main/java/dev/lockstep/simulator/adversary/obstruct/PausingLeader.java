package dev.lockstep.simulator.adversary.obstruct;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import org.jspecify.annotations.NullMarked;

/**
 * Proposes only in short bursts, or delays every proposal, by just under two timeouts. It may be
 * timely once, when the others are about to complain, or late so rarely that nobody may complain.
 */
@NullMarked
public final class PausingLeader extends Obstructer {
  /** Long enough to be remembered if scores never fell, and too short for a complaint. */
  private static final long RARE_SPELL = 1_000 * MILLIS;

  private static final long RARE_CYCLE = 12_000 * MILLIS;

  public PausingLeader(String name) {
    super(name);
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose propose) {
    long pause = percent(context, 140 + pick(30, 1));
    long cycle = pause + percent(context, 20);
    long delay = chance(60, 2) ? pause - context.nowMicros() % cycle : pause;
    context.sendLater(obstructs(context) && !relents(context) ? delay : 0, to, propose);
  }

  private boolean relents(AdversaryContext context) {
    if (chance(20, 5)) {
      long since = context.nowMicros() - context.conspiracy().obstructsFrom;
      return since % RARE_CYCLE >= RARE_SPELL;
    }
    long from = context.conspiracy().obstructsFrom + (1_000 + pick(1_000, 3)) * MILLIS;
    long since = context.nowMicros() - from;
    return chance(50, 4) && since >= 0 && since < 1_500 * MILLIS;
  }
}
