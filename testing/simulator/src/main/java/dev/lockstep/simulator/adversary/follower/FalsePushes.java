package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import org.jspecify.annotations.NullMarked;

/**
 * Alters half of its pushes, and sends one invented push again and again, so that a client gets it
 * before and after each view change that moves this replica's position. All conspirators tell the
 * same lies.
 */
@NullMarked
public final class FalsePushes extends Behaviour {
  private static final Bytes LIE = new Bytes(new byte[] {6, 6, 6});

  /** Its place is one for which no correct replica votes, so it stays open at the client. */
  private static final Message.Push INVENTED = new Message.Push(1, 0, 9, LIE);

  /** Keeps no state. */
  public FalsePushes() {
    super("false-pushes");
  }

  @Override
  public void onReply(AdversaryContext context, ClientId client, Message.ToClient message) {
    if (message instanceof Message.Push push && chance(50, push.instance(), push.position())) {
      context.reply(client, new Message.Push(push.instance(), push.position(), push.index(), LIE));
    } else {
      context.reply(client, message);
    }
    if (context.random().nextInt(3) == 0) {
      context.reply(client, INVENTED);
    }
  }
}
