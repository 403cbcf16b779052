package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;

/** Gets what the cores of a Byzantine replica say, in the place of the network. */
interface CoreOutput {
  /**
   * @param twin which core it is, where there are two
   */
  void coreSends(int twin, int to, Message.ReplicaMessage message);

  void coreReplies(ClientId client, Message.ToClient message);

  void serverSends(int to, ContactFrame frame);

  /** What leaves in place of a frame of its storage. */
  byte[] coreAnswers(byte[] frame);
}
