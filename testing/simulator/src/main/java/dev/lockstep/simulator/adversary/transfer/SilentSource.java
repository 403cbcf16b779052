package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;

/** Says that it is ahead and has everything, and never gives any of it. */
public final class SilentSource extends Behaviour {
  public SilentSource() {
    super("silent-source");
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Status m) {
      context.send(
          to,
          new Message.Status(
              m.view(),
              m.regency(),
              m.nextRegency(),
              m.synced(),
              m.lastDelivered() + pick(3, m.lastDelivered()),
              m.learnUntil()));
    } else if (message instanceof Message.Offers
        || message instanceof Message.Stop
        || message instanceof Message.Missing) {
      context.send(to, message);
    }
  }
}
