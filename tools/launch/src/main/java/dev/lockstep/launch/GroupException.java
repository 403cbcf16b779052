package dev.lockstep.launch;

import org.jspecify.annotations.NullMarked;

/** A group could not be reached or changed. The message is written for the user. */
@NullMarked
public final class GroupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public GroupException(String message) {
    super(message);
  }

  /** The same refusal for a command that has already changed the group. */
  GroupException afterEarlierSteps() {
    return new GroupException(
        String.valueOf(getMessage())
            .replaceFirst(
                "^nothing was changed", "the steps so far stay, but the next one is refused"));
  }
}
