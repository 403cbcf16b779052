package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnswerTimesTest {
  private final AnswerTimes times = new AnswerTimes();

  @Test
  void followsWhatCallsTake() {
    assertThat(times.usualMicros()).isZero();
    times.add(2_000_000);
    assertThat(times.usualMicros()).isEqualTo(6_000_000);
    for (int i = 0; i < 100; i++) {
      times.add(2_000_000);
    }
    assertThat(times.usualMicros()).isEqualTo(2_250_000L);
    for (int i = 0; i < 100; i++) {
      times.add(1_000);
    }
    assertThat(times.usualMicros()).isBetween(1_000L, 3_000L);
  }
}
