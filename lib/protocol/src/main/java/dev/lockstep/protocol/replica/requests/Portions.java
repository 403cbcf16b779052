package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import org.jspecify.annotations.NullMarked;

/**
 * Measures a leader's work (RULES 36). A <i>portion</i> is a sixteenth of a full batch, in
 * requests, commands or bytes. Work is a fixed-point number of portions.
 */
@NullMarked
final class Portions {
  /** The work of one portion. */
  static final long ONE = 1L << 30;

  private static final int PER_BATCH = 16;

  /** Precision that is dropped before a multiplication, so that it cannot overflow. */
  private static final int DROPPED_BITS = 22;

  private final long perRequest;
  private final long perCommand;
  private final long perByte;

  Portions(Limits limits) {
    perRequest = share(limits.batchRequests());
    perCommand = share(limits.batchCommands());
    perByte = share(limits.batchBytes());
  }

  private static long share(int ofBatch) {
    return (PER_BATCH * ONE + ofBatch - 1) / ofBatch;
  }

  /** The work of ordering the request. */
  long of(Request request) {
    return Math.max(
        perRequest,
        Math.max(perCommand * request.commands(), perByte * request.operation().length()));
  }

  /** The time for so much work, if one portion gets this timeout. */
  static long micros(long work, long timeoutMicros) {
    return (work >> DROPPED_BITS) * timeoutMicros / (ONE >> DROPPED_BITS);
  }
}
