package dev.lockstep.apps.ledger.notary;

import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.protocol.bytes.Digest;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What became of a commit. Only {@link Committed} changed anything. */
@NullMarked
public sealed interface Outcome {
  /**
   * The inputs are consumed by this transaction.
   *
   * @param time of its first commit
   */
  record Committed(Instant time, Receipt receipt) implements Outcome {}

  /** These inputs and references are consumed already. */
  record Conflict(List<Consumption> states) implements Outcome {}

  /** The group's time was outside the window. A transaction that was early may succeed later. */
  record OutsideWindow(Instant time) implements Outcome {}

  /** The id is committed with other inputs, references or window. */
  record IdReused() implements Outcome {}

  /** The quota of the notary, or of this client, is used up. */
  record Full() implements Outcome {}

  /** The notary's limits do not name this client. */
  record Forbidden() implements Outcome {}

  /**
   * A state that is consumed.
   *
   * @param isReference whether the refused transaction names it as a reference
   * @param consumer the {@linkplain TxId#hash hash} of the consuming id
   */
  record Consumption(StateRef state, boolean isReference, Digest consumer) {}
}
