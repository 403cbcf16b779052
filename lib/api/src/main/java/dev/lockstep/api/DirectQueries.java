package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a service that answers questions to a single replica, such as for a piece of its
 * archive. An answer is not ordered, compared or cached, so the caller must check it against a hash
 * or a signature.
 */
@NullMarked
public interface DirectQueries {
  /** The longest answer. */
  int MAX_ANSWER_BYTES = 1 << 20;

  /**
   * Answers on the executing thread, between two batches. Must not change the replicated state. Not
   * called on an {@linkplain Recoverable#onUnverified unverified} state.
   *
   * @param query no {@link RequestVerifier} has seen it
   * @return null means empty
   */
  byte @Nullable [] answer(byte[] query, MessageContext context);

  /** Whether a replica or learner of the group asks, through {@link ServiceHost#askPeer}. */
  static boolean isFromPeer(MessageContext context) {
    return context.client().getMostSignificantBits() == 0;
  }
}
