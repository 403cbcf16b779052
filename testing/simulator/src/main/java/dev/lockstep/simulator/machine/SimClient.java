package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.message.Message;

/** A client at its endpoint of the network, correct or not. */
public interface SimClient {
  void receive(int replica, Message.ToClient message);

  /** Only a client that has called {@link SimNetwork#connect} gets any. */
  default void receive(int replica, ContactFrame frame) {}

  /** The channel to the replica was made anew. */
  void reconnected(int replica);

  /** The replica has died. Told only in runs with contacts. */
  default void disconnected(int replica) {}
}
