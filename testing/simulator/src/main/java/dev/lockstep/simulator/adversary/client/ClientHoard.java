package dev.lockstep.simulator.adversary.client;

import org.jspecify.annotations.NullMarked;

/**
 * Fills each follower's room with large requests that no other replica has, so that nobody can
 * propose them. That must neither keep correct clients out nor pass for an overload (RULES 65).
 */
@NullMarked
public final class ClientHoard implements ClientAdversary {
  public static final String NAME = "client-hoard";

  @Override
  public void misbehave(ClientContext context, int someone) {
    if (someone == context.view().leader(context.regencySeen())) {
      return;
    }
    int size = context.view().limits().requestBytes() * 3 / 4;
    for (int i = 0; i < context.view().limits().sessionWindow(); i++) {
      context.send(someone, context.request(context.next() + i, context.write().padded(size, 0)));
    }
  }
}
