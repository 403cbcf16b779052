package dev.lockstep.simulator.adversary.obstruct;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import org.jspecify.annotations.NullMarked;

/** A leader that knows the timeouts, and follows the protocol whenever it does not lead. */
@NullMarked
abstract class Obstructer extends Behaviour {
  Obstructer(String name) {
    super(name);
  }

  static boolean obstructs(AdversaryContext context) {
    return leads(context, context.regency())
        && context.nowMicros() >= context.conspiracy().obstructsFrom;
  }

  /** So many percent of the base timeout, in microseconds. */
  static long percent(AdversaryContext context, int percent) {
    return context.view().limits().requestTimeoutOr(context.conspiracy().timeoutMicros)
        * percent
        / 100;
  }

  /** Whether the message brings requests that a client sent to other replicas. */
  static boolean relays(Message.ReplicaMessage message) {
    return message instanceof Message.Forwarded || message instanceof Message.Vouched;
  }
}
