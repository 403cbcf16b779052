package dev.lockstep.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class AwaitTest {
  private long seconds;

  private void awaitSecondTen(Callable<?> progress) {
    Await.poll(
        "ten",
        () -> ++seconds == 10,
        progress,
        Duration.ofSeconds(2),
        () -> seconds * 1_000_000_000);
  }

  @Test
  void progressKeepsTheWaitGoing() {
    awaitSecondTen(() -> seconds / 2);
    assertThat(seconds).isEqualTo(10);
  }

  @Test
  void aStandstillFailsAndSaysWhere() {
    assertThatThrownBy(() -> awaitSecondTen(() -> Math.min(seconds, 4)))
        .hasMessage("waited 2 s in vain for: ten (progress: 4)");
    assertThat(seconds).isEqualTo(7);
  }
}
