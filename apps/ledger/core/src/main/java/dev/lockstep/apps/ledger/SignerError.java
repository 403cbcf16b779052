package dev.lockstep.apps.ledger;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Stops a replica that could contradict its own signatures. A replica would take an exception, and
 * most errors, for the result of a command.
 */
@NullMarked
final class SignerError extends VirtualMachineError {
  private static final long serialVersionUID = 1L;

  private SignerError(String message) {
    super(message);
  }

  /** The clause says what differs. */
  static SignerError conflict(String clause) {
    return new SignerError(
        "a conflict with the signed ledger: "
            + clause
            + ". Start the replicas with the version of the service that ran before. If it has not"
            + " changed, see 'Changing the service' in docs/applications/ledger.md");
  }

  static SignerError unusableFile(IOException cause) {
    return new SignerError("an unusable file ledger-signed: " + cause.getMessage());
  }

  /** The replica puts this into the sentence that says why it stopped. */
  @Override
  @SuppressWarnings("OverrideThrowableToString")
  public String toString() {
    return String.valueOf(getMessage());
  }
}
