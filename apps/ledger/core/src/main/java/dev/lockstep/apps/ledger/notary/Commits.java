package dev.lockstep.apps.ledger.notary;

import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Digest;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The committed transactions of a notary, and the states that they consumed. They only grow. */
@NullMarked
interface Commits {
  /** A committed transaction: the digest of its command, and the time of its commit. */
  record Committed(Digest content, long timeMicros) {}

  @Nullable Committed find(Digest transaction);

  /** The id of the transaction that consumed a state, or null. */
  @Nullable Digest consumerOf(StateRef state);

  /** Adds a transaction that is not there yet. */
  void add(Digest transaction, Committed committed);

  /** Lets a transaction that is there consume states that are free. */
  void consume(Digest transaction, List<StateRef> states);

  long transactions();

  long states();

  Snapshot snapshot();

  /** Reads a snapshot, which may be forged. */
  void restore(DataInputStream in, long maxRows) throws IOException;
}
