package dev.lockstep.simulator.machine;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.TimedService;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.replica.kernel.Outbox;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The service of some runs. It pushes the result of each write to a register of correct clients: to
 * the first client for even registers, to the second for odd ones. It also sets a deadline after
 * its commands, and its reads ask for the time.
 */
@NullMarked
final class PushingService extends SimService implements Replier, TimedService {
  private static final int TIMEOUTS_AHEAD = 5;

  PushingService(World world, Machine machine, ReplicaProcess process) {
    super(world, machine, process);
    state.copies = 1;
  }

  @Override
  void begin(Delivery delivery) {
    super.begin(delivery);
    state.registers.put(TIME, delivery.timestampMicros());
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    byte[] result = super.executeOrdered(command, context);
    if (!context.isRead()) {
      state.registers.putIfAbsent(
          DEADLINE,
          context.timestampMicros() + TIMEOUTS_AHEAD * world.config().timing().requestTimeout());
    }
    return result;
  }

  @Override
  public byte[] executeUnordered(byte[] query, MessageContext context) {
    return context.timestampMicros() < 0 ? new byte[0] : super.executeUnordered(query, context);
  }

  @Override
  public byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
    KvOperation operation = KvOperation.decodeOrNull(new Bytes(command));
    if (operation == null
        || operation.isRead()
        || operation.key() >= KvOperation.FIRST_BYZANTINE_KEY) {
      return result;
    }
    ClientId subscriber = World.clientId(Math.floorMod(operation.key(), 2));
    for (int index = 0; index < state.copies; index++) {
      if (world.flaw().pushesThroughCore()) {
        outbox.push(new UUID(subscriber.high(), subscriber.low()), result);
      } else {
        process
            .links()
            .reply(
                subscriber,
                new Message.Push(context.instance(), context.position(), index, new Bytes(result)),
                null);
      }
    }
    if (world.flaw().diverges(process.id(), context.instance())) {
      outbox.push(new UUID(1, 1), result);
    }
    return result;
  }

  @Override
  public long nextDeadlineMicros() {
    return deadline();
  }

  @Override
  public void onDeadline(MessageContext context, Outbox outbox) {
    state.registers.remove(DEADLINE);
  }

  @Override
  public void onTimeSetBack(long micros, MessageContext context) {
    state.registers.computeIfPresent(DEADLINE, (key, deadline) -> deadline - micros);
  }
}
