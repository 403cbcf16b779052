package dev.lockstep.simulator.adversary.view;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import org.jspecify.annotations.NullMarked;

/**
 * Votes, but never signs a new view. While a view lacks its certificate it asks for empty batches,
 * so that the others order on and truncate their logs.
 */
@NullMarked
public final class WithholdCertify extends Behaviour {
  /** The newest view whose signature it kept to itself. */
  private int withheld;

  public WithholdCertify() {
    super("withhold-certify");
  }

  @Override
  public boolean onReceive(AdversaryContext context, int from, Message.ReplicaMessage message) {
    // Without the signatures of others its core makes no certificate that it could hand out.
    return !(message instanceof Message.Certify);
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Certify certify) {
      withheld = certify.view();
    } else if (message instanceof Message.Status status && status.view() < withheld) {
      context.send(
          to,
          new Message.Status(
              status.view(),
              status.regency(),
              status.nextRegency(),
              status.synced(),
              status.lastDelivered(),
              status.lastDelivered() + 4L * context.view().window(),
              status.othersLearnUntil(),
              status.clockMicros()));
    } else {
      context.send(to, message);
    }
  }
}
