package dev.lockstep.simulator.adversary.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Request;
import org.jspecify.annotations.NullMarked;

/** Spends the checks of an instance on RECONFIGUREs that nobody signed, just before a real one. */
@NullMarked
public final class ClientJunkChanges implements ClientAdversary {
  private static final int SENT = 12;

  @Override
  public void misbehave(ClientContext context, int someone) {
    if (context.random().nextInt(8) == 0) {
      beforeChange(context);
    }
  }

  @Override
  public void beforeChange(ClientContext context) {
    for (int i = 0; i < Math.min(SENT, context.view().limits().sessionWindow()); i++) {
      context.toAll(
          context.request(
              Request.Kind.RECONFIGURE,
              context.session(),
              context.next() + i,
              new Bytes(new byte[1])));
    }
  }
}
