package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Seems to leave and return all the time, gives every other signal too, and has the requests that
 * it proposes relayed.
 */
@NullMarked
public final class FalseSignals extends Behaviour {
  public static final String NAME = "false-signals";

  private static final int ABSENT_PERIODS = 7;

  private final Map<Integer, Integer> sent = new HashMap<>();

  public FalseSignals() {
    super(NAME);
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Status status) {
      boolean isBack = sent.merge(to, 1, Integer::sum) % ABSENT_PERIODS == 0;
      long signals = isBack ? Long.MAX_VALUE & ~Signals.UNABLE : Long.MAX_VALUE;
      context.send(
          to,
          new Message.Status(
              status.view(),
              status.regency(),
              status.nextRegency(),
              status.synced(),
              status.lastDelivered(),
              -signals));
    } else {
      context.send(to, message);
    }
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose propose) {
    context.send(to, propose);
    propose.batch().references().stream()
        .limit(2)
        .forEach(each ->
            context.send(
                to,
                new Message.Missing(
                    propose.instance(), propose.regency(), List.of(each.digest()), Lack.LATE)));
  }
}
