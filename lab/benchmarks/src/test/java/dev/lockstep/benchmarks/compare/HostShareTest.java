package dev.lockstep.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostShareTest {
  @Test
  void itIsThePartOfAllTicksBetweenTwoLooks() {
    HostShare earlier = HostShare.parse("cpu  1000 10 200 5000 3 0 40 70 9 9");
    HostShare later = HostShare.parse("cpu  1050 10 220 5005 3 0 40 95 500 9");

    assertThat(later.since(earlier)).isEqualTo(0.25);
  }

  @Test
  void whereTheSystemDoesNotSayItIsNothing() {
    assertThat(HostShare.parse("cpu 9 0 9 9").since(HostShare.parse("cpu 1 0 1 1"))).isZero();
    assertThat(new HostShare(0, 0).since(new HostShare(0, 0))).isZero();
  }
}
