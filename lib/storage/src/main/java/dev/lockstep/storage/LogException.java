package dev.lockstep.storage;

import java.io.IOException;

/** A directory that cannot be used, with one sentence that says why and what to do. */
public sealed class LogException extends IOException {

  /** The directory holds no state, as that of a group that has decided nothing. */
  public static final class Empty extends LogException {
    Empty(String message) {
      super(message);
    }
  }

  public LogException(String message) {
    super(message);
  }

  public LogException(String message, Throwable cause) {
    super(message, cause);
  }
}
