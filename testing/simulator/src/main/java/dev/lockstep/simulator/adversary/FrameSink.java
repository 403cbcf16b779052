package dev.lockstep.simulator.adversary;

import dev.lockstep.network.contact.ContactFrame;
import org.jspecify.annotations.NullMarked;

/** The channels on which a Byzantine replica sends the frames of calls through contacts. */
@NullMarked
public interface FrameSink {
  /** Sends to the endpoint of a replica or a client, after so many microseconds. */
  void send(long delay, int to, ContactFrame frame);
}
