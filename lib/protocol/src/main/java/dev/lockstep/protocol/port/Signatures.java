package dev.lockstep.protocol.port;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.Replica;

/**
 * Signatures of ACCEPTs, and of clients on requests that came through peers. Byzantine mode only.
 *
 * <p>The group waits for ACCEPTs: they are to be signed and checked at once, or before all else. A
 * peer can have no more than a few checked for each instance of two windows. Requests may be a
 * thousand for one peer beside those that it proposed, and are to be checked beside the protocol,
 * each peer in turn, so that one that sends many waits for itself.
 */
public interface Signatures {
  /** Sign an ACCEPT; answer with {@link Replica#onAcceptSigned}, but not within this call. */
  void signAccept(Message.Accept unsigned, byte[] statement);

  /**
   * Check an ACCEPT's signature; answer with {@link Replica#onAcceptVerified}, but not within this
   * call.
   */
  void verifyAccept(int sender, Message.Accept accept, byte[] statement);

  /**
   * Check the signature of the client on a request; answer with {@link Replica#onRequestVerified}.
   *
   * @param sender the peer that brought it
   */
  void verifyRequest(int sender, Request request, byte[] statement);
}
