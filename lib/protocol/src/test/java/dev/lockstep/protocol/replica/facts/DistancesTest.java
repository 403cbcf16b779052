package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

class DistancesTest {
  private static final View FOUR = Views.byzantine(4, 1, 3);

  private final Distances distances = new Distances();

  private void measure(long now, long... micros) {
    for (int peer = 1; peer <= micros.length; peer++) {
      distances.onSample(peer, micros[peer - 1], now);
    }
    distances.review(FOUR, 0, now);
  }

  @Test
  void oneSlowMemberDoesNotRaiseTheReach() {
    measure(0, 70_000, 200_000, 9_000_000);

    assertThat(distances.reach()).isEqualTo(200_000);
    assertThat(distances.roundTrip(1)).isEqualTo(70_000);
  }

  @Test
  void busyMachinesOfALocalNetworkAreNotDistant() {
    measure(0, 500, 500, 500);
    for (int i = 0; i < Distances.SAMPLES; i++) {
      measure(i, 90_000, 90_000, 90_000);
    }

    assertThat(distances.isLocal()).isTrue();
    assertThat(distances.reach()).isZero();
    assertThat(distances.roundTrip(1)).isZero();
  }

  @Test
  void oneDistantMemberOfALocalGroupIsNotNear() {
    measure(0, 500, 500, 11_000);
    assertThat(distances.isLocal()).isTrue();
    assertThat(distances.areAllNear()).isFalse();

    measure(1, 90_000, 90_000, 10_000);
    assertThat(distances.areAllNear()).isTrue();
  }

  @Test
  void followsTheMedianOfRecentSamples() {
    for (int i = 0; i < Distances.SAMPLES; i++) {
      measure(i, 50_000, 50_000, 50_000);
    }
    for (int i = 0; i < Distances.SAMPLES / 2; i++) {
      measure(20, 90_000, 90_000, 90_000);
    }
    assertThat(distances.reach()).isEqualTo(50_000);

    measure(20, 90_000, 90_000, 90_000);

    assertThat(distances.reach()).isEqualTo(90_000);
  }

  @Test
  void unreachableMembersDoNotCount() {
    measure(0, 300_000, 100_000, 20_000);
    assertThat(distances.reach()).isEqualTo(100_000);

    measure(1, 300_000, 100_000);

    assertThat(distances.reach()).isEqualTo(300_000);
  }
}
