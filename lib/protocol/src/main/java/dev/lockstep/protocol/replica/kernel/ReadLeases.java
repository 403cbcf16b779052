package dev.lockstep.protocol.replica.kernel;

import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Whether this replica may answer a read alone (RULES 47). */
@NullMarked
public interface ReadLeases {
  /**
   * The lease under which a read arrived.
   *
   * @param barrier no later instance of the view was decided then
   */
  record Leased(View view, long barrier) {}

  /** The lease for a read that arrives now, or null. */
  @Nullable Leased leaseOrNull();

  /** Whether the lease covers the read. To be asked once its barrier is delivered. */
  boolean isConfirmed(Leased read);
}
