package dev.lockstep.network.contact;

import dev.lockstep.protocol.bytes.Digest;
import org.jspecify.annotations.NullMarked;

/** What a replica keeps for one connection to which it has made an offer. */
@NullMarked
final class Pass {
  final long number;
  final ContactServer.Channel channel;
  final Digest secret;
  final PassKey key;

  // -------- written by Passes

  /** The leader that the last offer named. */
  int offered = ContactFrame.WITHDRAWN;

  /** When the connection ended. */
  long closedAt = Long.MAX_VALUE;

  // -------- written by CarriedCalls

  /** The highest counter of a call that was taken. */
  long taken;

  /** The same for reads, which can overtake a command that comes by way of the leader. */
  long takenRead;

  /** The highest counter that the client has recalled. */
  long recalled;

  /** Its calls that were taken, and are not answered. */
  int open;

  // -------- written by Gatherings

  /** Whether this replica is the contact of a call of it now. */
  boolean isGathering;

  Pass(long number, ContactServer.Channel channel, Digest secret) {
    this.number = number;
    this.channel = channel;
    this.secret = secret;
    key = new PassKey(secret);
  }

  boolean isClosed() {
    return closedAt != Long.MAX_VALUE;
  }
}
