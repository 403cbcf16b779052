package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service whose clients can make room on a full disk. A replica with little free
 * space takes no ordered commands but those that the service names here. Unordered reads always go
 * on.
 */
@NullMarked
public interface DiskReserve {
  /**
   * Whether a command deletes or only reads. It is called on any thread, with any bytes that a
   * client sent, so it must be quick and must not use the state. An exception counts as false.
   */
  boolean mayUseReserve(byte[] command);
}
