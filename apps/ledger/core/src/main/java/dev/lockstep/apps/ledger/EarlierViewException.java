package dev.lockstep.apps.ledger;

import dev.lockstep.crypto.VerificationException;
import org.jspecify.annotations.NullMarked;

/**
 * A checkpoint has enough signatures only for a view that is over. That alone is no sign of fraud.
 */
@NullMarked
public final class EarlierViewException extends VerificationException {
  private static final long serialVersionUID = 1L;

  private final int view;

  EarlierViewException(int view, int newest) {
    super(
        "the checkpoint was signed by members of view %d, and too few of them remain in view %d"
            .formatted(view, newest));
    this.view = view;
  }

  /** The newest view in which the checkpoint verifies. */
  public int view() {
    return view;
  }
}
