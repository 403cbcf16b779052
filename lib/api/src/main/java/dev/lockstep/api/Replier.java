package dev.lockstep.api;

import java.util.UUID;

/**
 * Decides on a replica what leaves for whom when a command was executed (thesis section 5.2): for
 * publish-subscribe and forwarding. Called on the executing thread, in the order of execution, for
 * ordered commands only.
 *
 * <p>What it returns must be the same on all replicas, like the service's result: replies are held
 * for clients that ask again, and are part of the state that replicas compare. One that gives
 * shares of its own could never help another one to come back; replicas compare what they answer
 * now and then, and complain in their logs.
 */
@FunctionalInterface
public interface Replier {
  /**
   * @param result what the service returned
   * @param outbox for messages to other clients
   * @return the reply to the caller
   */
  byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox);

  /** Sends messages to clients that did not ask now. */
  interface Outbox {
    /**
     * Pushes a message to every connection of this client, if it has any to this replica. It
     * reaches the client's {@link PushListener} once enough replicas have pushed the same. A push
     * is not repeated: a client that was away reads what it missed from the service.
     */
    void push(UUID client, byte[] message);
  }
}
