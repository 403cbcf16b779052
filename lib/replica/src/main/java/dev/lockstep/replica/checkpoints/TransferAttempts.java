package dev.lockstep.replica.checkpoints;

import dev.lockstep.protocol.replica.transfer.TransferStatus;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Notices a replica that fetches one state after another, because its peers keep each for a limited
 * time only. One thread looks, and any may ask.
 */
@NullMarked
public final class TransferAttempts {
  /** A source that fails or lies explains a few. */
  private static final int USUAL = 3;

  /** The checkpoint of the last attempt. */
  private long instance;

  /** Since the replica last caught up. An attempt between two looks is missed. */
  private volatile int attempts;

  public void look(TransferStatus transfer, boolean hasCaughtUp) {
    int before = attempts;
    if (hasCaughtUp) {
      instance = 0;
      attempts = 0;
    } else if (transfer.instance() != 0 && transfer.instance() != instance) {
      instance = transfer.instance();
      attempts = before + 1;
    }
  }

  public Optional<String> reason() {
    int count = attempts;
    return count > USUAL
        ? Optional.of("it has tried at least " + count + " states, and has not caught up")
        : Optional.empty();
  }
}
