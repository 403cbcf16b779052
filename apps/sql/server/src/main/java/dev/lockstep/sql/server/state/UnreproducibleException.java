package dev.lockstep.sql.server.state;

import org.jspecify.annotations.NullMarked;

/** Replaying a command did not give what was acknowledged. */
@NullMarked
public final class UnreproducibleException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnreproducibleException(String message) {
    super(message, null, false, false);
  }
}
