package dev.lockstep.replica.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RenewalPaceTest {
  private static final long SECOND = 1_000_000_000;

  private final RenewalPace pace = new RenewalPace(0);

  @Test
  void newDamageDoesNotWaitOutTheRestAfterASlowRenewal() {
    pace.onBegun(0, true);
    pace.onWhole();
    pace.onEnded(20 * SECOND);
    assertThat(pace.allows(23 * SECOND, true)).isTrue();
    assertThat(pace.allows(200 * SECOND, false)).isFalse();
  }

  @Test
  void damageThatStaysIsTriedLessOften() {
    for (int i = 0; i < 5; i++) {
      pace.onBegun(0, true);
      pace.onEnded(0);
    }
    assertThat(pace.allows(60 * SECOND, true)).isFalse();
    assertThat(pace.allows(64 * SECOND, true)).isTrue();
  }
}
