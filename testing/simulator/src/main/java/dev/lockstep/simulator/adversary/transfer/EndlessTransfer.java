package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;

/** Gives all pieces of a checkpoint but the last, which is gone by then: there is a newer one. */
public final class EndlessTransfer extends Behaviour {
  public EndlessTransfer() {
    super("endless-transfer");
  }

  @Override
  protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Piece m) {
      Manifest manifest = context.manifestOrNull(m.instance());
      boolean last = manifest != null && m.piece() == manifest.size() - 1;
      context.send(to, last ? new Message.Piece(m.instance(), m.piece(), Bytes.EMPTY) : m);
    } else {
      context.send(to, message);
    }
  }
}
