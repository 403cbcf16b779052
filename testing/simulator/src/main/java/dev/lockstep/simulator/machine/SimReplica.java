package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;

/** A replica at its endpoint of the network, correct or not. */
interface SimReplica {
  void receive(int from, Message.ReplicaMessage message);

  void receiveFromClient(ClientId client, Message.FromClient message);

  /** See {@link SimContacts#receive}. */
  void receiveForContacts(int from, ContactFrame frameOrNull);

  /** The channel to the peer was made anew. */
  void reconnected(int peer);
}
