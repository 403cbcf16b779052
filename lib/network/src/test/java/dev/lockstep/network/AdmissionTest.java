package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theOldestSilentOneOfTheSameAddressGoesFirst() {
    Admission<String> admission = new Admission<>(100, 3, 0);
    assertThat(admission.enter(address(1), "a")).isNull();
    assertThat(admission.enter(address(1), "b")).isNull();
    assertThat(admission.enter(address(1), "c")).isNull();
    assertThat(admission.enter(address(2), "other")).isNull();
    admission.talks(address(1), "a");
    assertThat(admission.enter(address(1), "d")).isEqualTo("b");
    assertThat(admission.enter(address(1), "e")).isEqualTo("c");
    assertThat(admission.enter(address(1), "f")).isEqualTo("d");
    assertThat(admission.total()).isEqualTo(4);
  }

  /** Whoever has one address of version 6 has eighteen trillion millions of them. */
  @Test
  void addressesOfOneNetworkCountTogether() throws UnknownHostException {
    Admission<String> admission = new Admission<>(100, 2, 0);
    admission.enter(InetAddress.getByName("2001:db8:0:1::1"), "a");
    admission.enter(InetAddress.getByName("2001:db8:0:1::2"), "b");
    assertThat(admission.enter(InetAddress.getByName("2001:db8:0:2::1"), "other")).isNull();
    assertThat(admission.enter(InetAddress.getByName("2001:db8:0:1:9::3"), "c")).isEqualTo("a");
  }

  /** After an outage all clients behind one address come at once. */
  @Test
  void asManyMayShakeHandsAsAreLetInAtOnce() {
    NetworkLimits limits = NetworkLimits.forClients();
    Admission<Integer> admission =
        new Admission<>(limits.unauthenticated(), limits.unauthenticatedPerAddress(), 0);
    for (int i = 0; i < AcceptRate.BURST; i++) {
      assertThat(admission.enter(address(1), i)).isNull();
    }
  }

  @Test
  void whoTalksGoesWhenAllTalk() {
    Admission<String> admission = new Admission<>(100, 2, 0);
    admission.enter(address(1), "a");
    admission.enter(address(1), "b");
    admission.talks(address(1), "b");
    admission.talks(address(1), "a");
    assertThat(admission.enter(address(1), "c")).isEqualTo("b");
  }

  @Test
  void theCrowdedAddressPaysForTheTotal() {
    Admission<String> admission = new Admission<>(4, 4, 0);
    admission.enter(address(1), "correct");
    for (String name : new String[] {"a", "b", "c"}) {
      assertThat(admission.enter(address(2), name)).isNull();
    }
    assertThat(admission.enter(address(2), "d")).isEqualTo("a");
    assertThat(admission.enter(address(3), "new")).isEqualTo("b");
    assertThat(admission.total()).isEqualTo(4);
  }

  @Test
  void whoLeavesMakesRoom() {
    Admission<String> admission = new Admission<>(1, 1, 0);
    admission.enter(address(1), "a");
    admission.leave(address(1), "a");
    admission.leave(address(1), "a");
    assertThat(admission.total()).isZero();
    assertThat(admission.enter(address(2), "b")).isNull();
    assertThat(admission.enter(address(2), "c")).isEqualTo("b");
  }

  private static void waits(Admission<Integer> admission, int network, int connection) {
    admission.enter(address(network), connection);
    admission.talks(address(network), connection);
  }

  @Test
  void theNewestOfEachNetworkShakesHandsInTurn() {
    Admission<Integer> admission = new Admission<>(100, 100, 0);
    for (int i = 1; i <= 3; i++) {
      waits(admission, 1, i);
    }
    waits(admission, 2, 9);

    assertThat(Stream.generate(() -> admission.nextOrNull(0)).limit(5))
        .containsExactly(3, 9, 2, 1, null);
    assertThat(admission.isAnyWaiting()).isFalse();
  }

  @Test
  void connectionsThatWereGivenUpCostTheRateNothing() {
    Admission<Integer> admission = new Admission<>(10_000, 10_000, 0);
    for (int i = 0; i < 5 * AcceptRate.BURST; i++) {
      waits(admission, 1, i);
      admission.leave(address(1), i);
      assertThat(admission.nextOrNull(0)).isNull();
    }
    for (int i = 0; i < AcceptRate.BURST; i++) {
      waits(admission, 1, i);
      assertThat(admission.nextOrNull(0)).isEqualTo(i);
    }
    waits(admission, 1, -1);

    assertThat(admission.nextOrNull(1_999_999)).isNull();
    assertThat(admission.nextOrNull(2_000_000)).isEqualTo(-1);
  }

  @Test
  void aHandshakeThatHasBegunGoesLast() {
    Admission<Integer> admission = new Admission<>(2, 2, 0);
    waits(admission, 1, 1);
    admission.nextOrNull(0);
    waits(admission, 1, 2);

    assertThat(admission.enter(address(1), 3)).isEqualTo(2);
  }
}
