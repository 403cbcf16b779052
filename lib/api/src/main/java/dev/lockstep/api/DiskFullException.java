package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * A command was refused because the replicas' disks are full. It can be repeated once there is
 * space.
 */
@NullMarked
public final class DiskFullException extends InvocationException {
  private static final long serialVersionUID = 1L;

  /** With the outcome {@code REFUSED}. */
  public DiskFullException(String message) {
    super(Outcome.REFUSED, message);
  }
}
