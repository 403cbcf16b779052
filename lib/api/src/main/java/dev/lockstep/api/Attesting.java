package dev.lockstep.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a service whose replicas sign statements that third parties can verify offline.
 * The replica signs; the service never holds the key. Only replicas of a Byzantine group with
 * durability {@code durable} sign.
 */
@NullMarked
public interface Attesting {
  /**
   * Makes a statement on the executing thread, between two batches. Must not change the replicated
   * state. State only what stays true forever, because a signed note has no date and no expiry.
   *
   * @param query no {@link RequestVerifier} has seen it
   * @return the same on all replicas; null if this one cannot tell yet, and is to be asked again
   */
  @Nullable Statement attest(byte[] query, MessageContext context);

  /**
   * What a replica is to sign.
   *
   * @param topic 1 to 64 letters, digits, dots, dashes and underscores
   * @param lines none empty or with a control character; at most 64 KiB in all
   */
  record Statement(String topic, List<String> lines) {
    /** Copies the list. */
    public Statement {
      lines = List.copyOf(lines);
    }
  }

  /**
   * Whether all statements follow from the commands and their replies alone, as a ledger's do. Only
   * then may an operator accept new code that changes past writes or pushes.
   */
  default boolean attestsOnlyReplies() {
    return false;
  }
}
