package dev.lockstep.sql.reader.release6.server;

import org.jspecify.annotations.NullMarked;

/** Replaying a command did not give what was acknowledged. */
@NullMarked
final class UnreproducibleException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnreproducibleException(String message) {
    super(message, null, false, false);
  }
}
