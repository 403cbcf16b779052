package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a {@link SingleExecutable} with commands that a ledger must still take when other
 * commands have filled its quota. For Lockstep's own services.
 */
@NullMarked
public interface LedgerReserve {
  /** How far a command's entry may exceed the quota. */
  enum Claim {
    NONE,
    /** By a reserve for all such commands, of which one client gets at most half. */
    RESERVE,
    /** By any amount. The service's state must bound how many such commands there can be. */
    ALWAYS
  }

  /**
   * Asked after all earlier commands were executed. Must be deterministic, and must not change the
   * state or throw.
   *
   * @param command any bytes that a client has sent
   */
  Claim claim(byte[] command, MessageContext context);
}
