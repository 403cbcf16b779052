package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * Undoes a command that would grow a {@link StoredService} beyond its quota. The caller finds this
 * class in {@link CommandThrewException#thrownClass}.
 */
@NullMarked
public final class QuotaExceededException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  QuotaExceededException(String message) {
    super(message, null, false, false);
  }
}
