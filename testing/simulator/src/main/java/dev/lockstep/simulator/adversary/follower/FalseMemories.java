package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Seen;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import org.jspecify.annotations.NullMarked;

/** Shows each replica votes and incarnations that it never had, to make it doubt its data. */
@NullMarked
public final class FalseMemories extends Behaviour {
  public static final String NAME = "false-memories";

  public FalseMemories() {
    super(NAME);
  }

  @Override
  public void onTimer(AdversaryContext context) {
    int peer = context.others().get(context.random().nextInt(context.others().size()));
    Claim claim = new Claim(peer, 1L << context.random().nextInt(60), Bytes.EMPTY);
    long instance = context.lastDelivered() + context.random().nextInt(1, 100);
    Bytes own =
        context
            .signer()
            .sign(
                Statements.accept(
                    context.cluster(), context.view().id(), instance, 0, Digest.ZERO, peer));
    context.send(
        peer,
        new Seen(claim, context.view().id(), new Message.Accept(instance, 0, Digest.ZERO, own)));
  }
}
