package dev.lockstep.simulator.adversary.leader;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.adversary.Lies;
import org.jspecify.annotations.NullMarked;

/**
 * As leader, lets a single correct replica lock each value, so that it executes the value
 * tentatively. It then denies all its votes, and the next SYNC may free those instances. It also
 * backs each tentative result of its own with a final reply.
 */
@NullMarked
public final class LoneLock extends Behaviour {
  public LoneLock() {
    super("lone-lock");
  }

  /** Most instances pass, so that clients get sessions and later locks stand above the lone one. */
  private boolean attacks(AdversaryContext context, long instance, long regency) {
    return leads(context, regency) && chance(30, instance, regency);
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose propose) {
    if (!attacks(context, propose.instance(), propose.regency())
        || context.conspirators().contains(to)
        || justEnough(context, propose.regency()).contains(to)) {
      context.send(to, propose);
    }
  }

  @Override
  protected void vote(
      AdversaryContext context,
      int to,
      Message.ReplicaMessage vote,
      long instance,
      long regency,
      Digest digest) {
    if (!attacks(context, instance, regency)
        || context.conspirators().contains(to)
        || (vote instanceof Message.Write && justEnough(context, regency).indexOf(to) == 0)) {
      context.send(to, vote);
    }
  }

  @Override
  protected void stopData(AdversaryContext context, int to, Message.StopData data) {
    context.send(
        to, Lies.message(context, Lies.hide(data.testimony().core(), 0), data.certificates()));
  }

  @Override
  public void onReply(AdversaryContext context, ClientId client, Message.ToClient message) {
    context.reply(
        client, message instanceof TentativeReply tentative ? tentative.reply() : message);
  }
}
