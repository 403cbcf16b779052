package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.plan.FaultEvent;

/** A fault that takes messages of one type, for some instances, regencies or requests. */
record TargetedLoss(FaultEvent event, FaultEvent.Filter filter) {
  TargetedLoss(FaultEvent event) {
    this(event, FaultEvent.Filter.decode(event.amount()));
  }

  /** Whether the message does not get to this replica. */
  boolean takes(int to, Message message) {
    return (event.targets() >>> to & 1) != 0 && matches(message);
  }

  private boolean matches(Message message) {
    return switch (filter.type()) {
      case PROPOSE -> message instanceof Message.Propose propose && matches(propose.instance());
      case WRITE -> message instanceof Message.Write write && matches(write.instance());
      case ACCEPT -> message instanceof Message.Accept accept && matches(accept.instance());
      case STOP -> message instanceof Message.Stop stop && matches(stop.regency());
      case STOPDATA ->
          message instanceof Message.StopData data && matches(data.testimony().core().regency());
      case SYNC -> message instanceof Message.Sync sync && matches(sync.regency());
      case DECISION ->
          message instanceof Message.Decision decision && matches(decision.batch().instance());
      case FORWARDED ->
          message instanceof Message.Forwarded forwarded
                  && matches(
                      forwarded.requests().isEmpty() ? 0 : forwarded.requests().get(0).sequence())
              || message instanceof Message.Vouched vouched
                  && matches(
                      vouched.requests().isEmpty() ? 0 : vouched.requests().get(0).sequence());
      case STATUS -> message instanceof Message.Status status && matches(status.lastDelivered());
    };
  }

  private boolean matches(long number) {
    return Math.floorMod(number, (long) filter.modulus()) == filter.rest();
  }
}
