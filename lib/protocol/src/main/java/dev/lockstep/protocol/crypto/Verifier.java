package dev.lockstep.protocol.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;

/** Checks signatures. Pure; never throws, whatever the bytes. */
public interface Verifier {
  boolean replica(int replica, byte[] statement, Bytes signature);

  /**
   * For a verdict that is replicated state, which must not depend on the keys that the host has
   * learned so far (trace F115).
   *
   * @param keyInView what a view says of the replica's key; empty for a founder
   */
  default boolean member(int replica, Bytes keyInView, byte[] statement, Bytes signature) {
    return replica(replica, statement, signature);
  }

  boolean client(ClientId client, byte[] statement, Bytes signature);

  /** Of somebody who is known by a key alone: a manager of the group. */
  boolean key(Bytes publicKey, byte[] statement, Bytes signature);

  /** Whether the authority with this key has given the endorsement to this client. */
  default boolean endorses(Bytes authorityKey, ClientId client, Endorsement endorsement) {
    return false;
  }

  /** Whether the bytes prove that this client has signed a request for its certificate. */
  default boolean requested(ClientId client, Bytes proof) {
    return false;
  }
}
