package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import java.util.List;

/** Hands out decisions, but never the requests that were decided. */
public final class Bodiless extends Behaviour {
  public Bodiless() {
    super("bodiless");
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose m) {
    context.send(to, new Message.Propose(m.instance(), m.regency(), m.batch(), List.of()));
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Decision m) {
      context.send(to, new Message.Decision(m.batch(), m.certificate(), List.of()));
    } else if (!(message instanceof Message.RequestBodies)) {
      context.send(to, message);
    }
  }
}
