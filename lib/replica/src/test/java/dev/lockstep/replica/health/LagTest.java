package dev.lockstep.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LagTest {
  private long seconds;
  private final Lag lag = new Lag(() -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void aRestartedReplicaIsBehindUntilItHasCaughtUpOnce() {
    lag.look(100, 0, true);
    lag.look(100, 600, false);
    assertThat(lag.reason(500, false)).contains("it is 500 instances behind");
    lag.look(600, 600, true);
    assertThat(lag.reason(500, false)).isEmpty();
    assertThat(lag.reason(1000, false)).isPresent();
  }

  @Test
  void aPauseExplainsDifferentClocksForAMoment() {
    lag.look(1, 1, true);
    assertThat(lag.reason(0, true)).isEmpty();
    for (seconds = 60; seconds < 65; seconds++) {
      assertThat(lag.reason(0, true)).contains("its process was paused");
      assertThat(lag.reason(0, false)).isEmpty();
      lag.look(1, 1, true);
    }
    assertThat(lag.reason(0, true)).isEmpty();
  }
}
