package dev.lockstep.apps.ledger;

import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service in a {@link Ledger} whose reads should make no entry, even when they are
 * ordered. Without it, the ledger cannot tell an ordered read from a write, and records both.
 */
@NullMarked
public interface ReadOnlyCommands {
  /**
   * Whether the command is a read. The verdict must depend on the bytes alone, and the method must
   * not throw. A read always goes to {@code executeUnordered}, which must then give the same answer
   * on all replicas that have the same state.
   */
  boolean isRead(byte[] command);
}
