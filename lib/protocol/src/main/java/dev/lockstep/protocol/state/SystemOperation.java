package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Request;

/**
 * What the protocol does itself for an ordered request, instead of the service. The request has its
 * place in a session, and its reply is held, as those of the service's commands.
 *
 * <p>Executed at the delivery, thus perhaps before commands of the same batch. It must depend on
 * nothing but what was delivered, and its traces must be in a {@linkplain
 * dev.lockstep.protocol.bytes.ReplicatedPart part of the checkpoint}.
 */
public interface SystemOperation {
  /** For kinds for which there is none: the request has its place and no effect. */
  SystemOperation NOTHING = (request, header, timeMicros) -> Bytes.EMPTY;

  /**
   * Executes the request; it never throws, whatever the request says.
   *
   * @param header of the batch that is being delivered
   * @param timeMicros ordered time of its instance (RULES 7), which the header's need not be
   * @return the result for the client
   */
  Bytes execute(Request request, Batch.Header header, long timeMicros);
}
