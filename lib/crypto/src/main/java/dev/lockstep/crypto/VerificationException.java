package dev.lockstep.crypto;

import org.jspecify.annotations.NullMarked;

/** A note, a receipt or a proof is malformed, or does not prove what it should. */
@NullMarked
public class VerificationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The reason is one sentence for the user. */
  public VerificationException(String reason) {
    super(reason);
  }
}
