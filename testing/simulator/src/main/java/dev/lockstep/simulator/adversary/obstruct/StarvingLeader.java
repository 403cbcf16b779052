package dev.lockstep.simulator.adversary.obstruct;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.adversary.AdversaryContext;
import org.jspecify.annotations.NullMarked;

/** Ignores one session of a client, and serves its others. */
@NullMarked
public final class StarvingLeader extends Obstructer {
  /** The starved session, or 0 before it is chosen. */
  private long starved;

  public StarvingLeader(String name) {
    super(name);
  }

  @Override
  public boolean onClientRequest(AdversaryContext context, Message.ClientRequest request) {
    if (!obstructs(context) || request.request().kind() != Request.Kind.ORDERED) {
      return true;
    }
    if (starved == 0 && context.random().nextBoolean()) {
      starved = request.request().session();
    }
    return request.request().session() != starved;
  }

  @Override
  public boolean onReceive(AdversaryContext context, int from, Message.ReplicaMessage message) {
    return !obstructs(context) || !relays(message);
  }
}
