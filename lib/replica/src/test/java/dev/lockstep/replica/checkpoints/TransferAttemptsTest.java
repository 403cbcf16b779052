package dev.lockstep.replica.checkpoints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.transfer.TransferStatus;
import org.junit.jupiter.api.Test;

class TransferAttemptsTest {
  private final TransferAttempts attempts = new TransferAttempts();

  private void fetch(long... instances) {
    for (long instance : instances) {
      attempts.look(new TransferStatus(TransferStatus.Phase.CONTENT, instance, 0, 9, 1), false);
    }
  }

  @Test
  void aLongTransferIsOneAttempt() {
    fetch(10, 10, 10, 10, 10);
    assertThat(attempts.reason()).isEmpty();
  }

  @Test
  void aLiarsHighOfferDoesNotStopTheCount() {
    fetch(Long.MAX_VALUE, 10, 20, 30);
    assertThat(attempts.reason()).isPresent();
  }

  @Test
  void attemptsAddUpUntilTheReplicaHasCaughtUp() {
    fetch(10, 20, 30);
    attempts.look(TransferStatus.NONE, false);
    assertThat(attempts.reason()).isEmpty();
    fetch(40);
    assertThat(attempts.reason()).contains("it has tried at least 4 states, and has not caught up");
    attempts.look(TransferStatus.NONE, true);
    fetch(50);
    assertThat(attempts.reason()).isEmpty();
  }
}
