package dev.lockstep.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OutagesTest {
  private final Outages outages = new Outages();

  @Test
  void rollNeverCountsAsAnOutage() {
    for (int second = 0; second < 200; second += 10) {
      assertThat(outages.mayBeRestarting(List.of(second / 20 % 5), second)).isTrue();
    }
    assertThat(outages.mayBeRestarting(List.of(), 200)).isFalse();
  }

  @Test
  void lastingSilenceDoes() {
    assertThat(outages.mayBeRestarting(List.of(2), 0)).isTrue();
    assertThat(outages.mayBeRestarting(List.of(2), 30)).isFalse();
  }
}
