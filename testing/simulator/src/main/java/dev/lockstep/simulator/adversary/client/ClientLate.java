package dev.lockstep.simulator.adversary.client;

import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;

/**
 * Gives each request to the leader, and to the others a tick later, which is within a timeout
 * (trace F32). Its requests are too long to travel in a proposal.
 */
public final class ClientLate implements ClientAdversary {
  /** What the leader has and the others have not, or null. */
  private Request held;

  @Override
  public void misbehave(ClientContext context, int someone) {
    if (held == null) {
      held = context.request(context.next(), context.write().padded(Reference.BYTES, 0));
      context.send(context.view().leader(context.regencySeen()), held);
    } else {
      context.toAll(held);
      held = null;
    }
  }
}
