package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.EffectList;
import dev.lockstep.protocol.message.FetchEffects;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import org.jspecify.annotations.NullMarked;

/** Lies about what instances did. All conspirators tell the same lie. */
@NullMarked
public final class FalseEffects extends Behaviour {
  public static final String NAME = "false-effects";

  public FalseEffects() {
    super(NAME);
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof EffectList list) {
      byte[] lies = list.checksums().array().clone();
      for (int i = 0; i < lies.length; i++) {
        lies[i] ^= 1;
      }
      context.send(to, new EffectList(list.first(), new Bytes(lies)));
      context.send(to, new EffectList(absurd(list.first()), new Bytes(lies)));
    } else if (message instanceof FetchEffects fetch) {
      context.send(to, new FetchEffects(absurd(fetch.first()), absurd(fetch.last()), true));
    } else {
      context.send(to, message);
    }
  }

  private long absurd(long instance) {
    long[] choices = {Long.MIN_VALUE, 0, 1, instance, instance + 1, Long.MAX_VALUE};
    return choices[pick(choices.length, instance, 0)];
  }
}
