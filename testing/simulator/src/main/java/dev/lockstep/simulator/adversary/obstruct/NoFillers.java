package dev.lockstep.simulator.adversary.obstruct;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import org.jspecify.annotations.NullMarked;

/**
 * Proposes no empty batch, so that a pending view, a deadline or a recovering replica waits in an
 * idle group.
 */
@NullMarked
public final class NoFillers extends Obstructer {
  public NoFillers(String name) {
    super(name);
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose propose) {
    if (!obstructs(context) || !propose.batch().references().isEmpty()) {
      context.send(to, propose);
    }
  }
}
