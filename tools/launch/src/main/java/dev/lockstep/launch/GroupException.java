package dev.lockstep.launch;

import org.jspecify.annotations.NullMarked;

/** A group could not be reached or changed. The message is written for the user. */
@NullMarked
public final class GroupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public GroupException(String message) {
    super(message);
  }
}
