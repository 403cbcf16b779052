package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import org.jspecify.annotations.NullMarked;

/**
 * Offers a state whose service sends each push twice, and pushes as if it had that state. A replica
 * that executes decisions on the forgery would give the second copy the vote that it lacks.
 */
@NullMarked
public final class ForgedPushes extends OtherState {
  /** Has forged nothing yet. */
  public ForgedPushes() {
    super("forged-pushes");
  }

  @Override
  protected byte[] state(byte[] truth, long instance) {
    return truth;
  }

  @Override
  protected byte[] content(byte[] truth, long instance, int pieceBytes) {
    byte[] forged = truth.clone();
    if (forged.length > 0) {
      forged[0] = 2; // how many copies the service pushes
    }
    return forged;
  }

  @Override
  public void onReply(AdversaryContext context, ClientId client, Message.ToClient message) {
    context.reply(client, message);
    if (message instanceof Message.Push push) {
      context.reply(client, new Message.Push(push.instance(), push.position(), 1, push.payload()));
    }
  }
}
